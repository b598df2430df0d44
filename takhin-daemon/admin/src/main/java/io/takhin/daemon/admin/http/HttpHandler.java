package io.takhin.daemon.admin.http;

import java.io.IOException;

/** Handles HTTP requests. */
public interface HttpHandler {

    /**
     * Handles a request on the connection's virtual thread. Called concurrently for different connections. Must have
     * sent a response on return.
     *
     * @throws IOException if the connection fails or should be closed
     */
    void handle(HttpExchange exchange) throws IOException;

    /** Answers a request that is malformed or exceeds a limit. The connection is closed afterwards. */
    void refuse(HttpExchange exchange, int status, String problem) throws IOException;
}
