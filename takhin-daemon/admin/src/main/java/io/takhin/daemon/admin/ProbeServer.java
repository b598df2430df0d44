package io.takhin.daemon.admin;

import io.takhin.common.config.Limit;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.admin.http.HttpHandler;
import io.takhin.daemon.admin.http.HttpLimits;
import io.takhin.daemon.admin.http.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;

/**
 * The listener for health probes. {@code GET /livez} and {@code GET /readyz} return 200 or 503 with one line of text;
 * {@code GET /metrics} returns the metrics if they are enabled here, and every other path 404. Requires no login, and
 * without the metrics the responses contain no names of topics, users or clients.
 */
public final class ProbeServer implements AutoCloseable {

    /** The checks behind the probes. Must be thread-safe and not block. */
    public interface Checks {

        /** Whether the process works. If not, it should be restarted. */
        Result live();

        /** Whether clients should connect to this node. */
        Result ready();

        /** The metrics as Prometheus text; empty if they are not served here. */
        Optional<String> metrics();
    }

    /**
     * The result of a check.
     *
     * @param passed whether the status is 200
     * @param reason one line
     */
    public record Result(boolean passed, String reason) {}

    @Limit(
            of = "Connections for health probes",
            value = "a new connection replaces an idle one of the address with the most connections, or is refused"
                    + " with HTTP status 503")
    private static final int CONNECTIONS_MAX = 32;

    private static final String TYPE = "text/plain; charset=utf-8";

    private final HttpServer server;

    private ProbeServer(HttpServer server) {
        this.server = server;
    }

    /**
     * Starts to listen.
     *
     * @throws IOException if the address can't be bound
     */
    public static ProbeServer start(InetSocketAddress address, Checks checks) throws IOException {
        var limits = new HttpLimits(
                CONNECTIONS_MAX,
                CONNECTIONS_MAX,
                Duration.ofSeconds(5),
                Duration.ofSeconds(5),
                Duration.ofSeconds(60),
                Duration.ofSeconds(5),
                Duration.ofSeconds(1));
        return new ProbeServer(
                HttpServer.start(address, null, Optional::empty, "probes", limits, _ -> new Handler(checks)));
    }

    private record Handler(Checks checks) implements HttpHandler {

        @Override
        public void handle(HttpExchange exchange) throws IOException {
            boolean head = exchange.method().equals("HEAD");
            if (!head && !exchange.method().equals("GET")) {
                respond(exchange, 405, "only GET and HEAD are served");
                return;
            }
            switch (exchange.path()) {
                case "/livez" -> respond(exchange, checks.live(), head);
                case "/readyz" -> respond(exchange, checks.ready(), head);
                case NodeReportHandler.PROMETHEUS_PATH -> {
                    var text = checks.metrics();
                    if (text.isPresent()) {
                        var bytes = head ? new byte[0] : text.get().getBytes(StandardCharsets.UTF_8);
                        exchange.respond(200, NodeReportHandler.PROMETHEUS_TYPE, bytes);
                    } else {
                        respond(exchange, 404, head ? "" : "set probes.metrics to serve the metrics here");
                    }
                }
                default -> respond(exchange, 404, head ? "" : "only /livez and /readyz are served");
            }
        }

        @Override
        public void refuse(HttpExchange exchange, int status, String problem) throws IOException {
            respond(exchange, status, problem);
        }

        private static void respond(HttpExchange exchange, Result result, boolean head) throws IOException {
            respond(exchange, result.passed() ? 200 : 503, head ? "" : result.reason());
        }

        private static void respond(HttpExchange exchange, int status, String line) throws IOException {
            var text = line.isEmpty() ? "" : line.replaceAll("\\s+", " ") + "\n";
            exchange.respond(status, TYPE, text.getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The bound address. */
    public InetSocketAddress address() {
        return server.address();
    }

    /** Waits up to a second for requests in progress, then closes all connections. Idempotent. */
    @Override
    public void close() throws IOException {
        server.close();
    }
}
