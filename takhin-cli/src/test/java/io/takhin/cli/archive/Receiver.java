package io.takhin.cli.archive;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Receives the messages of the webhooks of an archive. */
final class Receiver implements AutoCloseable {

    private static final String HOST = Node.NETWORK + 100;
    private static final int PORT = 4980;
    private static final String PATH = "/test-secret";

    static final String URL = "http://" + HOST + ":" + PORT + PATH;

    private final List<String> messages = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    Receiver() throws IOException {
        server = HttpServer.create(new InetSocketAddress(HOST, PORT), 0, PATH, exchange -> {
            try (exchange) {
                messages.add(new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        server.start();
    }

    /** Waits for a message with this text. */
    void await(String text) {
        Nodes.eventually(
                "a message with " + text,
                () -> Nodes.require(messages.stream().anyMatch(message -> message.contains(text)), "" + messages));
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
