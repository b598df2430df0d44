package io.takhin.daemon.admin.http;

import java.time.Duration;

/**
 * Limits of an HTTP server.
 *
 * @param maxConnections maximum number of connections; above it, a new one replaces an idle one, or gets status 503
 * @param maxConnectionsPerAddress maximum number of connections from one IP address
 * @param headTimeout time for a request's headers, from the first byte
 * @param bodyTimeout time for a request's body, unless the handler sets another
 * @param idleTimeout maximum time between requests
 * @param writeTimeout maximum time of one write, unless the handler sets another
 * @param closeTimeout how long closing the server waits for requests in progress
 */
public record HttpLimits(
        int maxConnections,
        int maxConnectionsPerAddress,
        Duration headTimeout,
        Duration bodyTimeout,
        Duration idleTimeout,
        Duration writeTimeout,
        Duration closeTimeout) {

    /** Defaults of the admin listener. */
    public static final HttpLimits DEFAULT = new HttpLimits(
            256,
            256,
            Duration.ofSeconds(10),
            Duration.ofSeconds(30),
            Duration.ofSeconds(60),
            Duration.ofSeconds(30),
            Duration.ofSeconds(2));
}
