package io.takhin.daemon.admin;

import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.http.HttpFormatException;
import io.takhin.common.net.BytePool;
import io.takhin.daemon.admin.access.AdminSecurity;
import io.takhin.daemon.admin.access.BasicLogins;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.admin.http.HttpHandler;
import io.takhin.daemon.admin.http.HttpLimits;
import io.takhin.daemon.admin.http.HttpServer;
import io.takhin.daemon.memory.CountedInput;
import io.takhin.daemon.port.SchemaApi;
import io.takhin.daemon.port.security.Caller;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The listener of the schema registry. It has the TLS, the users and the tokens of the admin listener. */
public final class RegistryServer implements AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(RegistryServer.class);

    @Limit(
            of = "Connections to the schema registry",
            value = "a new connection replaces an idle one of the address with the most connections, or is refused"
                    + " with HTTP status 503")
    private static final int CONNECTIONS_MAX = 512;

    @Limit(of = "Body of a request to the schema registry", value = "refused with HTTP status 413")
    private static final int BODY_BYTES_MAX = 3 << 20;

    /** Memory for each byte of a body: the bytes, their text, the schema in it, and its record. */
    private static final int PARSED_FACTOR = 6;

    private static final Duration MEMORY_TIMEOUT = Duration.ofSeconds(10);
    private static final String TYPE = "application/vnd.schemaregistry.v1+json";

    private final HttpServer server;

    private RegistryServer(HttpServer server) {
        this.server = server;
    }

    /**
     * Starts to listen.
     *
     * @param admin the admin listener's options, for its memory and its host names
     * @throws IOException if the address can't be bound
     */
    public static RegistryServer start(
            InetSocketAddress address, AdminOptions admin, AdminSecurity security, SchemaApi api) throws IOException {
        var usual = HttpLimits.DEFAULT;
        var limits = new HttpLimits(
                CONNECTIONS_MAX,
                CONNECTIONS_MAX,
                usual.headTimeout(),
                usual.bodyTimeout(),
                usual.idleTimeout(),
                usual.writeTimeout(),
                usual.closeTimeout());
        var handler = new Handler(
                new BrowserGuard(admin.hosts()),
                address.getAddress().isLoopbackAddress(),
                new BasicLogins(security),
                security,
                admin.memory().requests(),
                api);
        return new RegistryServer(HttpServer.start(address, null, security.tls(), "registry", limits, _ -> handler));
    }

    private record Handler(
            BrowserGuard guard,
            boolean loopback,
            BasicLogins logins,
            AdminSecurity security,
            BytePool memory,
            SchemaApi api)
            implements HttpHandler {

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            SchemaApi.Response response;
            try {
                response = answer(exchange);
            } catch (TakhinException e) {
                var code = e.error().code();
                int status = code == ErrorCode.UNAUTHENTICATED ? 401 : code == ErrorCode.UNAUTHORIZED ? 403 : 503;
                response = SchemaApi.Response.error(status, status, e.error().message());
            } catch (RuntimeException e) {
                LOG.atError()
                        .setCause(e)
                        .addKeyValue("path", exchange.path())
                        .log("A request to the schema registry failed");
                response = SchemaApi.Response.error(500, 500, "internal error: " + e);
            }
            respond(exchange, response);
        }

        private SchemaApi.Response answer(HttpExchange exchange) throws IOException {
            if (exchange.field("Origin").isPresent()) {
                throw TakhinException.of(ErrorCode.UNAUTHORIZED, "the schema registry does not serve web pages");
            }
            // On other addresses, applications use whatever name their network has for the node.
            if (loopback) {
                guard.checkHost(exchange);
            }
            var caller = logins.of(exchange);
            if (caller.principal().equals(Caller.ANONYMOUS)) {
                security.anonymous().seen(false, caller.address(), "schema registry client");
            }
            try (var arrival = memory.arrival()) {
                var body = new CountedInput(exchange.body(), arrival, PARSED_FACTOR, MEMORY_TIMEOUT)
                        .readNBytes(BODY_BYTES_MAX + 1);
                exchange.received();
                if (body.length > BODY_BYTES_MAX) {
                    throw new HttpFormatException(413, "the request is larger than " + BODY_BYTES_MAX + " bytes");
                }
                return api.handle(new SchemaApi.Request(
                        exchange.method(),
                        exchange.path(),
                        exchange.query(),
                        new String(body, StandardCharsets.UTF_8),
                        caller));
            }
        }

        @Override
        public void refuse(HttpExchange exchange, int status, String problem) throws IOException {
            respond(exchange, SchemaApi.Response.error(status, status, problem));
        }

        private static void respond(HttpExchange exchange, SchemaApi.Response response) throws IOException {
            var accepted = exchange.field("Accept").orElse("");
            exchange.respond(
                    response.status(),
                    accepted.contains("application/json") && !accepted.contains(TYPE) ? "application/json" : TYPE,
                    response.status() == 401 ? Map.of("WWW-Authenticate", "Basic realm=\"takhin\"") : Map.of(),
                    exchange.method().equals("HEAD")
                            ? new byte[0]
                            : response.body().getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The bound address. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Waits briefly for requests in progress, then closes all connections. Idempotent. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
