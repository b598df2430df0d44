package io.takhin.daemon.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.requests.AbstractResponse;

/** How a request is answered. */
public sealed interface Reply {

    /** Sends a response. */
    record Answer(AbstractResponse response) implements Reply {}

    /** Sends nothing, as requested by the client (acks=0). */
    record None() implements Reply {}

    /**
     * Closes the connection. This is the only way to report an error to a client that expects no response.
     *
     * @param reason for the log
     */
    record Close(String reason) implements Reply {}

    /** Creates an {@link Answer}. */
    static Reply of(AbstractResponse response) {
        return new Answer(response);
    }

    /** A completed future with an {@link Answer}. */
    static CompletableFuture<Reply> now(AbstractResponse response) {
        return CompletableFuture.completedFuture(new Answer(response));
    }
}
