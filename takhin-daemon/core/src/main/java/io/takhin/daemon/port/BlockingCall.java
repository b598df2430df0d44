package io.takhin.daemon.port;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;

/** A computation that may block on I/O, such as the reply to a request of another node. */
@FunctionalInterface
public interface BlockingCall<R> {

    /** Computes the result on the caller's thread. */
    R get() throws IOException;

    /** Runs a call on one of the threads. The future fails with the exception that the call throws. */
    static <R> CompletableFuture<R> async(Executor threads, BlockingCall<R> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call.get();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                threads);
    }
}
