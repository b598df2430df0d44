package io.takhin.daemon.storage.log;

import io.takhin.daemon.port.log.RecordSlice;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** The result of a read without batches. */
enum EmptySlice implements RecordSlice {
    INSTANCE;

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
        // There is nothing to copy.
    }
}
