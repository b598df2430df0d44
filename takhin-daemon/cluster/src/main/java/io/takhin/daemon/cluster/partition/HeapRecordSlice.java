package io.takhin.daemon.cluster.partition;

import io.takhin.daemon.port.log.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/** Batches that another node has sent. */
record HeapRecordSlice(ByteBuffer batches) implements RecordSlice {

    @Override
    public int sizeBytes() {
        return batches.remaining();
    }

    @Override
    public long transferTo(WritableByteChannel target, long position, int count) throws IOException {
        int from = Math.toIntExact(position);
        return target.write(part(from, Math.min(count, sizeBytes() - from)));
    }

    @Override
    public void read(ByteBuffer target, int position) {
        target.put(part(position, Math.min(target.remaining(), sizeBytes() - position)));
    }

    private ByteBuffer part(int position, int length) {
        return batches.slice(batches.position() + position, length);
    }
}
