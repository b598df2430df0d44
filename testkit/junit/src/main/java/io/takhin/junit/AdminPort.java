package io.takhin.junit;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalInt;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The two admin methods that the extension calls on a node. A library for JSON could conflict with the application's,
 * so the requests are written, and the one value of a reply is found, by hand.
 *
 * @param address HOST:PORT
 * @param timeout of each call
 */
record AdminPort(String address, Duration timeout) {

    /** The node answers just before the timeout of a request. */
    private static final int REPLY_MARGIN_MS = 5000;

    private static final Pattern LEADER = Pattern.compile("\"leader\":\"?(\\d+)");

    /** Creates a topic, and returns when each of its partitions has a leader. */
    void createTopic(String name, int partitions, Map<String, String> configs) throws IOException {
        var members = configs.entrySet().stream()
                .map(config -> quote(config.getKey()) + ":" + quote(config.getValue()))
                .collect(Collectors.joining(","));
        call(
                "topic.create",
                "{\"name\":" + quote(name) + ",\"partitions\":" + partitions + ",\"configs\":{" + members + "}}");
    }

    /** The leader of a partition as this node knows it; empty during an election. */
    OptionalInt leader(String topic, int partition) throws IOException {
        var reply = call("topic.describe", "{\"name\":" + quote(topic) + "}");
        var entry = Pattern.compile("\\{\"partition\":" + partition + ",[^{}]*").matcher(reply);
        if (!entry.find()) {
            throw new IllegalArgumentException("topic " + topic + " has no partition " + partition);
        }
        var leader = LEADER.matcher(entry.group());
        return leader.find() ? OptionalInt.of(Integer.parseInt(leader.group(1))) : OptionalInt.empty();
    }

    /** Throws IllegalArgumentException if the request is wrong, and IOException if a retry can succeed. */
    private String call(String method, String request) throws IOException {
        var url = URI.create("http://" + address + "/v1/" + method).toURL();
        var connection = (HttpURLConnection) url.openConnection(Proxy.NO_PROXY);
        try {
            int timeoutMs = Math.toIntExact(timeout.toMillis());
            connection.setConnectTimeout(timeoutMs);
            connection.setReadTimeout(timeoutMs + REPLY_MARGIN_MS);
            connection.setRequestProperty("Takhin-Timeout-Ms", String.valueOf(timeoutMs));
            connection.setRequestProperty("Content-Type", "application/json");
            connection.setDoOutput(true);
            connection.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            int status = connection.getResponseCode();
            var body = status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream();
            var reply = body == null ? "" : new String(body.readAllBytes(), StandardCharsets.UTF_8);
            if (status == HttpURLConnection.HTTP_OK) {
                return reply;
            }
            var message = method + " " + request + " failed: " + reply;
            if (status < HttpURLConnection.HTTP_INTERNAL_ERROR) {
                throw new IllegalArgumentException(message);
            }
            throw new IOException(message);
        } finally {
            connection.disconnect();
        }
    }

    private static String quote(String text) {
        return text.chars()
                .mapToObj(c -> c < ' ' || c == '"' || c == '\\' ? String.format("\\u%04x", c) : Character.toString(c))
                .collect(Collectors.joining("", "\"", "\""));
    }
}
