package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.port.log.RecordSlice;
import java.io.IOException;
import org.apache.kafka.common.network.TransferableChannel;
import org.apache.kafka.common.record.internal.DefaultRecordsSend;
import org.apache.kafka.common.record.internal.RecordsSend;
import org.apache.kafka.common.record.internal.TransferableRecords;

/**
 * Records that are sent directly from their file, without copying them to the heap, if the connection is not encrypted.
 *
 * @param start the position of the first batch within the slice
 */
public record SliceRecords(RecordSlice slice, int start, int sizeInBytes) implements TransferableRecords {

    /** All of a slice. */
    SliceRecords(RecordSlice slice) {
        this(slice, 0, slice.sizeBytes());
    }

    @Override
    public int writeTo(TransferableChannel channel, int position, int length) throws IOException {
        return (int) slice.transferTo(channel, (long) start + position, length);
    }

    @Override
    public RecordsSend<SliceRecords> toSend() {
        return new DefaultRecordsSend<>(this);
    }
}
