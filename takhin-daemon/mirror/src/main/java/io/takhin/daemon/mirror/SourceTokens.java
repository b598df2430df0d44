package io.takhin.daemon.mirror;

import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.json.Json;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongSupplier;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonToken;

/**
 * Gets the OAuth tokens for a node's connections to sources. No error contains a secret. Thread-safe.
 *
 * <p>Identity providers limit or bill their tokens, and a mirror opens many connections, several each second while its
 * logins fail. So logins within a few seconds share one request and its outcome. That is far below the lifetime of a
 * token, and a refused token is replaced within the same few seconds.
 */
public final class SourceTokens {

    /** For how long the outcome of a request is shared. */
    static final Duration SHARED = Duration.ofSeconds(5);

    private static final int TOKEN_BYTES_MAX = 64 << 10;
    private static final int TOKEN_MS = 10_000;

    private record Request(long startNanos, FutureTask<String> token) {}

    private final LongSupplier nanoTime;
    private final Map<MirrorSource.Sasl, Request> requests = new ConcurrentHashMap<>();

    /** Creates an instance with a monotonic clock. */
    public SourceTokens(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Returns a token of the login's endpoint, until a deadline by {@link System#nanoTime}. */
    String get(MirrorSource.Sasl sasl, long deadlineNanos) throws IOException {
        var own = new Request(nanoTime.getAsLong(), new FutureTask<>(() -> request(sasl)));
        requests.values().removeIf(request -> own.startNanos - request.startNanos >= SHARED.toNanos());
        var earlier = requests.putIfAbsent(sasl, own);
        if (earlier != null) {
            return await(earlier, deadlineNanos);
        }
        // The connection has timeouts only for single reads. Interrupting a virtual thread closes its socket.
        Thread.ofVirtual().name("takhin-mirror-token").start(own.token);
        try {
            return await(own, deadlineNanos);
        } finally {
            own.token.cancel(true);
        }
    }

    private static String await(Request request, long deadlineNanos) throws IOException {
        try {
            return request.token.get(SourceConnection.leftMs(deadlineNanos, TOKEN_MS), TimeUnit.MILLISECONDS);
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            throw new IOException(
                    "the token endpoint: "
                            + (cause instanceof UnknownHostException ? "unknown host" : Notes.line(cause)),
                    e);
        } catch (TimeoutException | CancellationException e) {
            throw new SocketTimeoutException("timed out waiting for the token endpoint");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }

    /** Gets a token with the client credentials grant (RFC 6749, section 4.4). */
    private static String request(MirrorSource.Sasl sasl) throws IOException {
        var http = (HttpURLConnection) URI.create(sasl.tokenUrl()).toURL().openConnection();
        try {
            http.setInstanceFollowRedirects(false);
            // Otherwise the JDK would read the rest of an abandoned response in the background, without a timeout.
            http.setRequestProperty("Connection", "close");
            http.setRequestProperty(
                    "Authorization",
                    "Basic "
                            + Base64.getEncoder()
                                    .encodeToString(
                                            (sasl.user() + ":" + sasl.secret()).getBytes(StandardCharsets.UTF_8)));
            http.setDoOutput(true);
            try (var out = http.getOutputStream()) {
                var scope = sasl.scope().isEmpty()
                        ? ""
                        : "&scope=" + URLEncoder.encode(sasl.scope(), StandardCharsets.UTF_8);
                out.write(("grant_type=client_credentials" + scope).getBytes(StandardCharsets.UTF_8));
            }
            if (http.getResponseCode() != HttpURLConnection.HTTP_OK) {
                throw new IOException("it answered with status " + http.getResponseCode());
            }
            return accessToken(http.getInputStream().readNBytes(TOKEN_BYTES_MAX))
                    .orElseThrow(() -> new IOException("it returned no token"));
        } finally {
            http.disconnect();
        }
    }

    private static Optional<String> accessToken(byte[] json) {
        try (var in = Json.parser(json, 0, json.length)) {
            for (var next = in.nextToken(); next != null; next = in.nextToken()) {
                if (next == JsonToken.VALUE_STRING && "access_token".equals(in.currentName())) {
                    return Optional.of(in.getString());
                }
            }
            return Optional.empty();
        } catch (JacksonException e) {
            // The exception is dropped, because its message would quote the response.
            return Optional.empty();
        }
    }
}
