package io.takhin.daemon.admin.http;

import io.takhin.common.http.ChunkedOutput;
import io.takhin.common.http.HttpHead;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One request and its response. The body may be read by one thread while another writes the response. */
public final class HttpExchange {

    private static final int JOINED_BYTES_MAX = 64 << 10;

    private final HttpConnection connection;
    private final String method;
    private final String path;
    private final String query;
    private final HttpHead head;
    private final InputStream body;
    private boolean keepAlive;
    private boolean responded;
    private @Nullable ChunkedOutput stream;

    HttpExchange(
            HttpConnection connection,
            String method,
            String target,
            HttpHead head,
            InputStream body,
            boolean keepAlive) {
        this.connection = connection;
        this.method = method;
        int mark = target.indexOf('?');
        this.path = mark < 0 ? target : target.substring(0, mark);
        this.query = mark < 0 ? "" : target.substring(mark + 1);
        this.head = head;
        this.body = body;
        this.keepAlive = keepAlive;
    }

    /** The HTTP method, such as {@code POST}. */
    public String method() {
        return method;
    }

    /** The client. */
    public Peer peer() {
        return connection.peer();
    }

    /** The path, without a query. */
    public String path() {
        return path;
    }

    /** The query, without the question mark and not decoded; empty if there is none. */
    public String query() {
        return query;
    }

    /** The value of a request's header field. */
    public Optional<String> field(String name) {
        return head.field(name);
    }

    /** The request body. Reads fail after {@link #bodyDeadline}. */
    public InputStream body() {
        return body;
    }

    /** Whether the client has closed the connection after the body, which must have been read. Takes a millisecond. */
    public boolean isAbandoned() throws IOException {
        return connection.hasInputEnded();
    }

    /** Marks the request as completely received. From then on the connection isn't closed in favour of a new one. */
    public void received() {
        connection.received();
    }

    /**
     * Lets a new connection replace this one until the response is started, as for connections that wait for their
     * client. For requests that anyone can send and that may wait, such as logins.
     */
    public void makeReplaceable() {
        connection.markIdle();
    }

    /**
     * Serves a stream. Its connection isn't closed in favour of a new one.
     *
     * @return false, without calling {@code serve}, if the limit of streams is reached
     */
    public boolean stream(StreamBody serve) throws IOException {
        if (!connection.all().streamStarted()) {
            return false;
        }
        try {
            connection.received();
            serve.run();
            return true;
        } finally {
            connection.all().streamEnded();
        }
    }

    /** Serves a stream to its end. */
    @FunctionalInterface
    public interface StreamBody {
        /** Returns when the stream has ended. */
        void run() throws IOException;
    }

    /** Sets the deadline for reading the body, by {@link System#nanoTime}. */
    public void bodyDeadline(long nanos) {
        connection.readDeadline(nanos);
    }

    /** Sets the timeout of each write. The connection is closed when it expires. */
    public void writeTimeout(Duration timeout) {
        connection.writeTimeout(timeout);
    }

    /** Closes the connection after the response. */
    public void closeAfter() {
        keepAlive = false;
    }

    /** Sends a complete response. */
    public void respond(int status, String contentType, byte[] bytes) throws IOException {
        respond(status, contentType, Map.of(), bytes);
    }

    /** Sends a complete response with more header fields. */
    public void respond(int status, String contentType, Map<String, String> fields, byte[] bytes) throws IOException {
        startResponse();
        var text = new StringBuilder(head(status, contentType));
        fields.forEach(
                (name, value) -> text.append(name).append(": ").append(value).append("\r\n"));
        text.append("Content-Length: ").append(bytes.length).append("\r\n\r\n");
        // A small response is one packet; a large one is not copied.
        int joined = bytes.length <= JOINED_BYTES_MAX ? bytes.length : 0;
        var out = ByteBuffer.allocate(text.length() + joined);
        out.put(text.toString().getBytes(StandardCharsets.ISO_8859_1))
                .put(bytes, 0, joined)
                .flip();
        write(out);
        write(ByteBuffer.wrap(bytes, joined, bytes.length - joined));
    }

    private void write(ByteBuffer out) throws IOException {
        while (out.hasRemaining()) {
            connection.output().write(out);
        }
    }

    /** Starts a response of unknown length with status 200. The headers are sent on return. */
    public ChunkedOutput stream(String contentType) throws IOException {
        startResponse();
        // Without X-Accel-Buffering, nginx holds the parts of a stream back until its buffer is full.
        var text = head(200, contentType) + "X-Accel-Buffering: no\r\nTransfer-Encoding: chunked\r\n\r\n";
        write(ByteBuffer.wrap(text.getBytes(StandardCharsets.ISO_8859_1)));
        var chunked = new ChunkedOutput(connection.output());
        stream = chunked;
        return chunked;
    }

    /** Closes the connection immediately. Threads that read or write fail. */
    public void abort() {
        connection.abort();
    }

    /** Waits until this side closes the connection; false after the timeout. */
    public boolean awaitClosed(long timeoutNanos) throws InterruptedException {
        return connection.awaitClosed(timeoutNanos);
    }

    /** Whether a response was started. */
    public boolean responded() {
        return responded;
    }

    /** Ends the response. Returns whether the connection can be reused. */
    boolean finish() throws IOException {
        var open = stream;
        if (open != null) {
            open.close();
        }
        return responded && keepAlive;
    }

    private void startResponse() {
        if (responded) {
            throw new IllegalStateException("the response has already been started");
        }
        responded = true;
        connection.received();
    }

    private String head(int status, String contentType) {
        return "HTTP/1.1 " + status + " " + reason(status) + "\r\nContent-Type: " + contentType
                + "\r\nCache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n"
                + (keepAlive ? "" : "Connection: close\r\n");
    }

    private static String reason(int status) {
        return status < 300 ? "OK" : status < 500 ? "Refused" : "Failed";
    }
}
