package io.takhin.common.net;

import io.takhin.common.Attempts;
import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * Accepts the connections of a listener until it is closed. If accepting fails, for instance because no file
 * descriptors are left, it tries again: existing connections continue, and some will close.
 */
public final class AcceptLoop implements AutoCloseable {

    /**
     * Maximum number of connections that wait to be accepted. When there are more, for instance because one address
     * connects again and again, the clients of all addresses try again only after a second, then after three, then
     * seven. The system's own limit, {@code net.core.somaxconn}, is usually the same.
     */
    public static final int BACKLOG = 4096;

    private static final long RETRY_MS = 200;
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final ServerSocketChannel listener;
    private final Handler handler;
    private final Attempts attempts;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Thread thread;

    /** Takes over accepted connections. */
    @FunctionalInterface
    public interface Handler {

        /** Must return quickly, as no other connection is accepted meanwhile. Closes the connection if it fails. */
        void accept(SocketChannel connection) throws IOException;
    }

    /**
     * Creates the loop; {@link #start} starts it.
     *
     * @param name the name of its thread
     * @param attempts receives the result of each attempt to accept a connection. Its backoff is ignored, because
     *     clients are waiting
     */
    public AcceptLoop(String name, ServerSocketChannel listener, Handler handler, Attempts attempts) {
        this.listener = listener;
        this.handler = handler;
        this.attempts = attempts;
        // A platform thread, because a virtual one would be scheduled after the virtual threads of all earlier
        // connections.
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    /** Starts accepting connections. */
    public void start() {
        thread.start();
    }

    private void run() {
        while (!isClosed()) {
            try {
                handler.accept(listener.accept());
                attempts.succeeded();
            } catch (ClosedChannelException e) {
                return;
            } catch (IOException e) {
                attempts.failed(e);
                awaitRetry();
            }
        }
    }

    private void awaitRetry() {
        try {
            closed.await(RETRY_MS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            closed.countDown();
        }
    }

    /** Whether {@link #close} was called. */
    public boolean isClosed() {
        return closed.getCount() == 0;
    }

    /**
     * Stops listening, and frees the address before it returns. Accepted connections stay open. Any thread may call
     * this.
     */
    @Override
    public void close() throws IOException {
        closed.countDown();
        listener.close();
        // The operating system keeps the address bound until the blocked accept call has returned.
        try {
            if (thread.getState() != Thread.State.NEW && !thread.equals(Thread.currentThread())) {
                thread.join(CLOSE_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
