package io.takhin.daemon.browser;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A connection to a browser by the DevTools protocol: commands with replies, and events of sessions, each of which is
 * connected to one tab. Thread-safe; waits at most {@link #AWAIT_TIMEOUT} for a reply.
 */
final class DevTools implements WebSocket.Listener, AutoCloseable {

    /** Long, because several tests may share the CPUs. */
    static final Duration AWAIT_TIMEOUT = Duration.ofMinutes(2);

    private static final JsonMapper JSON = new JsonMapper();

    private final HttpClient http = HttpClient.newHttpClient();
    private final AtomicInteger lastId = new AtomicInteger();
    private final Map<Integer, CompletableFuture<JsonNode>> replies = new ConcurrentHashMap<>();
    private final Map<String, BiConsumer<String, JsonNode>> listeners = new ConcurrentHashMap<>();
    private final WebSocket socket;

    private CompletableFuture<?> sent = CompletableFuture.completedFuture(null);

    /** The part of a message that has arrived; only used by the one thread that the socket calls at a time. */
    private final StringBuilder message = new StringBuilder();

    DevTools(URI address) {
        socket = within(http.newWebSocketBuilder().buildAsync(address, this), "a connection to " + address);
    }

    /** Passes the name and the parameters of a session's events on; must return at once. */
    void listen(String session, BiConsumer<String, JsonNode> listener) {
        listeners.put(session, listener);
    }

    /** Sends a command with pairs of names and values, and returns its reply. The empty session is the browser. */
    JsonNode call(String session, String method, Object... parameters) {
        return within(send(session, method, parameters), method);
    }

    /** Sends a command without waiting for its reply. */
    CompletableFuture<JsonNode> send(String session, String method, Object... parameters) {
        int id = lastId.incrementAndGet();
        var command = JSON.createObjectNode().put("id", id).put("method", method);
        var values = command.putObject("params");
        for (int i = 0; i < parameters.length; i += 2) {
            values.set((String) parameters[i], JSON.valueToTree(parameters[i + 1]));
        }
        if (!session.isEmpty()) {
            command.put("sessionId", session);
        }
        var reply = new CompletableFuture<JsonNode>();
        replies.put(id, reply);
        synchronized (this) {
            // The socket accepts a message only after the one before.
            sent = sent.thenCompose(_ -> socket.sendText(command.toString(), true));
            var _ = sent.whenComplete((_, error) -> {
                if (error != null) {
                    reply.completeExceptionally(error);
                }
            });
        }
        return reply;
    }

    private static <T> T within(CompletableFuture<T> result, String what) {
        try {
            return result.get(AWAIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            throw new IllegalStateException(what + " failed: " + e.getCause().getMessage(), e);
        } catch (TimeoutException e) {
            throw new IllegalStateException("timed out after " + AWAIT_TIMEOUT + " waiting for " + what, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for " + what, e);
        }
    }

    @Override
    public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean last) {
        message.append(part);
        if (last) {
            var whole = message.toString();
            message.setLength(0);
            receive(whole);
        }
        from.request(1);
        return CompletableFuture.completedStage(null);
    }

    private void receive(String text) {
        JsonNode received;
        try {
            received = JSON.readTree(text);
        } catch (JacksonException e) {
            throw new IllegalArgumentException("no JSON: " + text, e);
        }
        if (!received.has("id")) {
            var listener = listeners.get(received.path("sessionId").asString());
            if (listener != null) {
                listener.accept(received.path("method").asString(), received.path("params"));
            }
            return;
        }
        var reply = replies.remove(received.path("id").asInt());
        if (received.has("error")) {
            reply.completeExceptionally(
                    new IOException(received.path("error").path("message").asString()));
        } else {
            reply.complete(received.path("result"));
        }
    }

    @Override
    public void onError(WebSocket from, Throwable error) {
        replies.values().forEach(reply -> reply.completeExceptionally(error));
    }

    @Override
    public CompletionStage<?> onClose(WebSocket from, int status, String reason) {
        onError(from, new IOException("the browser closed the connection"));
        return CompletableFuture.completedStage(null);
    }

    @Override
    public void close() {
        socket.abort();
        http.shutdownNow();
    }
}
