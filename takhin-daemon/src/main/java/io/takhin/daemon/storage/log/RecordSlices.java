package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.RecordSlice;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Slices that aren't backed by a file. */
final class RecordSlices {

    static final RecordSlice EMPTY = new RecordSlice() {
        @Override
        public int sizeBytes() {
            return 0;
        }

        @Override
        public long transferTo(WritableByteChannel target, long position, int count) {
            return 0;
        }

        @Override
        public void read(ByteBuffer target, int position) {
            // Nothing to copy.
        }
    };

    private RecordSlices() {}
}
