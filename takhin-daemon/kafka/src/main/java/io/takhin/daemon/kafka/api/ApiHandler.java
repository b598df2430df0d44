package io.takhin.daemon.kafka.api;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Handles the requests of one Kafka API. Shared by all connections, so it must be thread-safe.
 *
 * @param <T> Kafka's class of the API's requests
 */
public interface ApiHandler<T extends AbstractRequest> {

    ApiKeys key();

    /** The highest supported version, which is also advertised. By default Kafka's latest stable one. */
    default short versionMax() {
        return key().latestVersion(false);
    }

    /**
     * Whether several of these requests of one connection may be in flight at once. They are started and answered in
     * order. Other requests wait until all earlier ones of their connection have completed.
     */
    default boolean pipelined() {
        return false;
    }

    /** Whether {@link #handle} may take so long for this request that it must not run on a network thread. */
    default boolean takesLong(T request) {
        return false;
    }

    /**
     * Estimated memory for the response, in bytes, if it can be much larger than the request. No further requests are
     * read while the pool for responses is exhausted.
     */
    default long responseBytes(T request) {
        return 0;
    }

    /** Called on a network thread after a connection was closed, with its {@link RequestContext#connectionId}. */
    default void disconnected(String connectionId) {}

    /**
     * Starts to handle a request. Called on a network thread that serves many connections, so it must not block or
     * compute for long. Use a separate executor for longer work.
     *
     * <p>Errors that are expected are responses with Kafka's error codes. A failed future or an exception is an
     * internal error: it is logged with its stack trace, and the client gets the API's error response with
     * UNKNOWN_SERVER_ERROR, or with the code of the exception if it is one of Kafka's.
     *
     * @param context the request header, the connection and the principal
     * @param request the request; its buffers are valid until the future completes
     * @return completes on any thread, within a deadline that the handler sets; cancelled if the client disconnects and
     *     the request holds no buffers
     */
    CompletableFuture<Reply> handle(RequestContext context, T request);
}
