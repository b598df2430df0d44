package io.takhin.testing;

import com.sun.net.httpserver.HttpExchange;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * S3Proxy in a class loader of its own: its jar has other versions of libraries that takhin uses. The module's build
 * puts the jar into {@code target}.
 */
final class S3Proxy {

    static final String IDENTITY = "test";
    static final String SECRET = "test-secret";

    private static final Path JAR = Clone.file("testkit/testing/target/s3proxy/s3proxy.jar");
    private static final String HEAD_END = "\r\n\r\n";
    private static final int TIMEOUT_MS = 30_000;

    private static @Nullable S3Proxy running;

    private final Object store;
    private final int port;

    /** An HTTP response. */
    record Answer(int status, List<Map.Entry<String, String>> headers, byte[] body) {}

    private S3Proxy(Object store, int port) {
        this.store = store;
        this.port = port;
    }

    /** Returns the S3Proxy instance of this process. */
    static synchronized S3Proxy running() {
        if (running == null) {
            running = start();
        }
        return running;
    }

    private static S3Proxy start() {
        if (!Files.exists(JAR)) {
            throw new IllegalStateException(
                    JAR.toAbsolutePath() + " is missing: mvn generate-resources -pl testkit/testing");
        }
        var thread = Thread.currentThread();
        var before = thread.getContextClassLoader();
        try {
            var loader = new URLClassLoader(
                    "s3proxy", new URL[] {JAR.toUri().toURL()}, ClassLoader.getPlatformClassLoader());
            thread.setContextClassLoader(loader);
            var store = loader.loadClass("org.gaul.s3proxy.blobstore.BlobStore");
            var blobs = loader.loadClass("org.gaul.s3proxy.nio2blob.TransientNio2BlobStore")
                    .getConstructor()
                    .newInstance();

            var settings = new Properties();
            settings.putAll(Map.of(
                    "s3proxy.endpoint",
                    "http://127.0.0.1:0",
                    "s3proxy.authorization",
                    "aws-v2-or-v4",
                    "s3proxy.identity",
                    IDENTITY,
                    "s3proxy.credential",
                    SECRET));
            var proxyBuilder = loader.loadClass("org.gaul.s3proxy.S3Proxy$Builder");
            var prepared =
                    proxyBuilder.getMethod("fromProperties", Properties.class).invoke(null, settings);
            proxyBuilder.getMethod("blobStore", store).invoke(prepared, blobs);
            var proxy = proxyBuilder.getMethod("build").invoke(prepared);
            proxy.getClass().getMethod("start").invoke(proxy);
            return new S3Proxy(
                    blobs, (int) proxy.getClass().getMethod("getPort").invoke(proxy));
        } catch (ReflectiveOperationException | IOException e) {
            throw new IllegalStateException("S3Proxy does not start", e);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    void createBucket(String name) {
        try {
            store.getClass().getMethod("createContainer", String.class).invoke(store, name);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Passes on a request unchanged, as its signature covers the path and headers. */
    Answer request(HttpExchange exchange, byte[] body) throws IOException {
        // HTTP/1.0 is used so that the response ends when the connection closes.
        var head = new StringBuilder(exchange.getRequestMethod() + " " + exchange.getRequestURI() + " HTTP/1.0\r\n");
        exchange.getRequestHeaders().forEach((name, values) -> {
            if (!name.matches("(?i)connection|transfer-encoding|expect|content-length")) {
                values.forEach(
                        value -> head.append(name).append(": ").append(value).append("\r\n"));
            }
        });
        head.append("Content-Length: ").append(body.length).append("\r\n\r\n");
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MS);
            var out = socket.getOutputStream();
            out.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
            out.write(body);
            out.flush();
            return parsed(socket.getInputStream().readAllBytes());
        }
    }

    private static Answer parsed(byte[] answer) throws IOException {
        var text = new String(answer, StandardCharsets.ISO_8859_1);
        int end = text.indexOf(HEAD_END);
        if (end < 0) {
            throw new IOException("S3Proxy closed the connection");
        }
        var lines = text.substring(0, end).split("\r\n", -1);
        var headers = new ArrayList<Map.Entry<String, String>>();
        for (int i = 1; i < lines.length; i++) {
            int colon = lines[i].indexOf(':');
            var name = lines[i].substring(0, colon);
            if (!name.matches("(?i)connection|transfer-encoding|content-length|date")) {
                headers.add(Map.entry(name, lines[i].substring(colon + 1).strip()));
            }
        }
        var body = Arrays.copyOfRange(answer, end + HEAD_END.length(), answer.length);
        return new Answer(Integer.parseInt(lines[0].split(" ", -1)[1]), headers, body);
    }
}
