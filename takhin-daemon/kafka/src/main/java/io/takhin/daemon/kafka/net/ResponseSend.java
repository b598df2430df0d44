package io.takhin.daemon.kafka.net;

import java.io.IOException;
import org.apache.kafka.common.network.Send;
import org.apache.kafka.common.network.TransferableChannel;

/**
 * Sends a response in parts, between which its network thread serves other connections. Tracks when the client last
 * accepted data, to detect clients that don't read.
 */
final class ResponseSend implements Send {

    /** The maximum size of one write. With TLS, it takes a few milliseconds of CPU time. */
    private static final int PART_BYTES = 256 << 10;

    private final Send response;
    private long progressNs = System.nanoTime();

    ResponseSend(Send response) {
        this.response = response;
    }

    boolean stalled(long nowNs, long allowedNs) {
        return nowNs - progressNs > allowedNs;
    }

    @Override
    public boolean completed() {
        return response.completed();
    }

    @Override
    public long writeTo(TransferableChannel channel) throws IOException {
        long written = response.writeTo(new BoundedChannel(channel, PART_BYTES));
        if (written > 0) {
            progressNs = System.nanoTime();
        }
        return written;
    }

    @Override
    public long size() {
        return response.size();
    }
}
