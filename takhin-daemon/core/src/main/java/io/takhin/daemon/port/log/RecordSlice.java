package io.takhin.daemon.port.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;

/**
 * A part of a segment file with complete batches of Kafka's format 2, except that the last one may be truncated at the
 * read's limit. It stays readable for at least the file delete delay (one minute) after its segment was deleted, unless
 * the log was closed in between.
 */
public interface RecordSlice {

    int sizeBytes();

    /**
     * Sends bytes from the file to a channel, without a copy through the heap if the channel supports it (sendfile).
     *
     * @param position start position within the slice
     * @param count maximum number of bytes
     * @return the number of bytes sent, which may be smaller
     */
    long transferTo(WritableByteChannel target, long position, int count) throws IOException;

    /** Copies bytes from {@code position} within the slice until the buffer or the slice ends. */
    void read(ByteBuffer target, int position) throws IOException;
}
