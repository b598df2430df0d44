package io.takhin.daemon.kafka.net;

import io.takhin.daemon.kafka.api.Reply;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/** A request from its arrival until its response is sent. Owned by its processor's thread. */
final class Exchange {

    final Connection connection;
    final RequestContext context;
    final AbstractRequest request;
    final boolean pipelined;
    final boolean slow;
    /** Size of the request. */
    final int requestBytes;

    /** Why the request is refused as too large; it has no records then. */
    final Optional<String> oversized;

    private final boolean holdsBytes;
    private long responseBytes;
    /** Size of the response, -1 until it is built. */
    private long sendBytes = -1;

    private boolean reserved;
    private boolean starved;
    private long starvedSinceNs;
    private boolean counted;
    private int throttleMs;
    private long handlingNs;
    private @Nullable IncomingFrame frame;
    private @Nullable CompletableFuture<Reply> future;

    /**
     * Takes ownership of the frame. Releases its bytes immediately if the request doesn't refer to them.
     *
     * @param slow whether handling it may take so long that it would delay other connections
     * @param responseBytes estimated memory for the response; 0 if it is small
     */
    Exchange(
            Connection connection,
            ParsedRequest parsed,
            boolean pipelined,
            boolean slow,
            IncomingFrame frame,
            long responseBytes) {
        this.connection = connection;
        this.context = parsed.context();
        this.request = parsed.request();
        this.pipelined = pipelined;
        this.slow = slow;
        this.frame = frame;
        this.oversized = frame.refusal();
        this.requestBytes =
                oversized.isPresent() ? frame.size() : frame.payload().limit();
        this.holdsBytes = parsed.holdsFrame();
        this.responseBytes = responseBytes;
        this.reserved = responseBytes == 0;
        if (holdsBytes) {
            frame.queue();
        } else {
            frame.releaseBytes();
        }
    }

    /** Memory for the response, in bytes: an estimate until it is built. */
    long responseBytes() {
        return responseBytes;
    }

    /** Reserves memory for the response; false if it is not available. Must succeed before the request starts. */
    boolean reserveResponse() {
        reserved = noted(reserved || frame == null || frame.reserve(responseBytes));
        return reserved;
    }

    private boolean noted(boolean gotMemory) {
        if (!gotMemory && !starved) {
            starvedSinceNs = System.nanoTime();
        }
        starved = !gotMemory;
        return gotMemory;
    }

    /** Whether the request has waited longer than {@code allowedNs} for the memory of its response. */
    boolean isStarved(long nowNs, long allowedNs) {
        return starved && nowNs - starvedSinceNs > allowedNs;
    }

    /** The memory for sending the response, in bytes. Computed once, as a response may wait for it. */
    long sendBytes(AbstractResponse response) {
        if (sendBytes < 0) {
            sendBytes = ResponseSizes.bytes(response, context.apiVersion());
        }
        return sendBytes;
    }

    /** Replaces the estimate by the actual size of the response; false if the memory is not available. */
    boolean reserveActual(long bytes) {
        if (!noted(frame == null || bytes == responseBytes || frame.adjust(bytes - responseBytes))) {
            return false;
        }
        responseBytes = bytes;
        return true;
    }

    /** Called with the processing time, before the reply is available. */
    void handledFor(long ns) {
        handlingNs = ns;
    }

    /** The processing time of the request. */
    long handlingNs() {
        return handlingNs;
    }

    /** Throttles the client for at least this time after the response. */
    void throttle(int ms) {
        throttleMs = Math.max(throttleMs, ms);
    }

    int throttleMs() {
        return throttleMs;
    }

    /** Whether the request was counted for the quotas of its client. */
    boolean isCounted() {
        return counted;
    }

    void counted() {
        counted = true;
    }

    boolean started() {
        return future != null;
    }

    void started(CompletableFuture<Reply> reply) {
        future = reply;
    }

    boolean done() {
        return future != null && future.isDone();
    }

    /** The reply of a completed request. If the handler failed, the API's error response. */
    Reply reply() {
        if (future == null) {
            throw new IllegalStateException("the request has not been started");
        }
        return future.join();
    }

    /**
     * Called when the connection is closed. Releases the memory, or cancels a request in progress unless it holds
     * buffers; it must then be released when it completes.
     */
    void abandon() {
        if (future == null || future.isDone()) {
            release();
        } else if (!holdsBytes) {
            future.cancel(false);
        }
    }

    /** Whether the request's records are still to be appended. */
    boolean queued() {
        return holdsBytes && !done();
    }

    /** Releases the frame's bytes once the request was handled. Its response may still hold memory. */
    void releaseBytes() {
        if (frame != null) {
            frame.releaseBytes();
        }
    }

    /** Releases all memory. Idempotent. */
    void release() {
        var held = frame;
        frame = null;
        if (held != null) {
            held.close();
        }
    }
}
