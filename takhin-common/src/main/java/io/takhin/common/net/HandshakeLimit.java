package io.takhin.common.net;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The total time that a client has for the handshake of a connection. A limit per read would allow it to send single
 * bytes slowly.
 */
public final class HandshakeLimit implements AutoCloseable {

    private final CompletableFuture<Void> expiry;

    /** Starts the timer. The connection is closed when the timer expires, unless this limit is closed first. */
    public HandshakeLimit(Closeable connection, int timeoutMs) {
        expiry = CompletableFuture.runAsync(
                () -> {
                    try {
                        connection.close();
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                CompletableFuture.delayedExecutor(timeoutMs, TimeUnit.MILLISECONDS));
    }

    /** Called when the handshake has ended. */
    @Override
    public void close() {
        expiry.cancel(false);
    }
}
