package io.takhin.common.admin.client;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.http.HttpFormatException;
import io.takhin.common.http.HttpHead;
import io.takhin.common.http.SocketInput;
import io.takhin.common.http.TcpTransport;
import io.takhin.common.http.TlsTransport;
import io.takhin.common.http.Transport;
import io.takhin.common.http.UnixTransport;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.net.StandardSocketOptions;
import java.net.UnixDomainSocketAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A connection to a daemon. Interrupting a thread that waits on it closes it. */
final class Connection implements AutoCloseable {

    /** Maximum size of a reply, in bytes. */
    static final int REPLY_BYTES_MAX = 64 << 20;

    private static final Duration CONNECT_TIMEOUT_MAX = Duration.ofSeconds(5);

    static final String ADMIN_PORT_NEEDED = "commands need the admin port";

    /** The error when the server closes the connection without a response, as a Kafka listener does. */
    static final String NO_ANSWER =
            "closed the connection without a response (is this the Kafka or Raft port? " + ADMIN_PORT_NEEDED + ")";

    private final Endpoint endpoint;
    private final Transport transport;
    private final SocketInput in;

    /**
     * The value of the Host header. For TCP it is the IP address, not the host name, because a listener without
     * authentication accepts only configured names.
     */
    private final String host;

    private final @Nullable Supplier<String> tokens;

    /** The token of the last request. */
    private volatile @Nullable String token;

    private boolean answered;

    private Connection(Endpoint endpoint, Transport transport, String host, @Nullable Supplier<String> tokens) {
        this.endpoint = endpoint;
        this.transport = transport;
        this.in = new SocketInput(transport);
        this.host = host;
        this.tokens = tokens;
    }

    /**
     * Connects to a daemon.
     *
     * @throws TakhinException with REFUSED if the token would be sent unencrypted to another machine
     */
    static Connection connect(Endpoint endpoint, Login login, Deadline deadline) throws IOException {
        return endpoint.isLocal() ? connectLocally(endpoint) : connectTcp(endpoint, login, deadline);
    }

    /** Connects to a UNIX socket. No login is sent: the daemon identifies the user by the socket's peer credentials. */
    private static Connection connectLocally(Endpoint endpoint) throws IOException {
        var channel = SocketChannel.open(UnixDomainSocketAddress.of(endpoint.host()));
        return new Connection(endpoint, new UnixTransport(channel), "localhost", null);
    }

    private static Connection connectTcp(Endpoint endpoint, Login login, Deadline deadline) throws IOException {
        var address = new InetSocketAddress(endpoint.host(), endpoint.port());
        if (address.isUnresolved()) {
            throw new UnknownHostException("unknown host");
        }
        if (login.tokens() != null
                && login.tls() == null
                && !address.getAddress().isLoopbackAddress()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "no certificate authority is set for " + endpoint
                                    + ": the access token would be sent unencrypted")
                    .withHint("set TAKHIN_CA_FILE to the output of: takhin security ca");
        }
        var channel = SocketChannel.open();
        try {
            channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
            long leftMs = deadline.atMost(CONNECT_TIMEOUT_MAX).leftMs();
            channel.socket().connect(address, (int) Math.max(1, leftMs));
            var host = new Endpoint(channel.socket().getInetAddress().getHostAddress(), endpoint.port()).toString();
            var transport = login.tls() == null
                    ? new TcpTransport(channel)
                    : new TlsTransport(login.tls().connect(channel.socket(), endpoint, (int) Math.max(1, leftMs)));
            return new Connection(endpoint, transport, host, login.tokens());
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    Endpoint endpoint() {
        return endpoint;
    }

    /** Whether an error has ended a stream because its token has expired, and the client has a newer one. */
    boolean isRenewable(AdminError error) {
        try {
            return error.code() == ErrorCode.UNAUTHENTICATED
                    && tokens != null
                    && !tokens.get().equals(token);
        } catch (TakhinException e) {
            // The next attempt reports the failure to get a token.
            return true;
        }
    }

    /** The channel for the data of a chunked body. */
    WritableByteChannel output() {
        return transport;
    }

    /** Sends a request; for a chunked body only the head, the caller writes the body to the channel. */
    void send(String path, Deadline deadline, byte[] body, boolean chunked) throws IOException {
        token = tokens == null ? null : tokens.get();
        var head = "POST " + path + " HTTP/1.1\r\nHost: " + host + "\r\n" + AdminMethods.TIMEOUT_HEADER + ": "
                + deadline.leftMs()
                + (token == null ? "" : "\r\nAuthorization: Bearer " + token)
                + (chunked
                        ? "\r\nContent-Type: application/octet-stream\r\nTransfer-Encoding: chunked\r\n\r\n"
                        : "\r\nContent-Type: application/json\r\nContent-Length: " + body.length + "\r\n\r\n");
        var bytes = ByteBuffer.allocate(head.length() + body.length);
        bytes.put(head.getBytes(StandardCharsets.ISO_8859_1)).put(body).flip();
        while (bytes.hasRemaining()) {
            transport.write(bytes);
        }
    }

    /** Waits for the response and reads its head. */
    Response receive(Deadline deadline) throws IOException {
        in.deadline(deadline.nanos());
        var head = HttpHead.read(in)
                .orElseThrow(() -> new EOFException(answered ? "the connection was closed" : NO_ANSWER));
        answered = true;
        var line = head.first();
        if (line.length() < 12 || !line.startsWith("HTTP/1.")) {
            throw new HttpFormatException(400, "the server does not speak HTTP/1.1");
        }
        int status = 0;
        for (int i = 9; i < 12; i++) {
            status = status * 10 + Character.digit(line.charAt(i), 10);
        }
        boolean keepAlive = !head.field("Connection").orElse("").equalsIgnoreCase("close");
        return new Response(status, head.body(in, true), keepAlive);
    }

    /** Sets the deadline for reading the body. */
    void deadline(Deadline deadline) {
        in.deadline(deadline.nanos());
    }

    /** Whether the server has closed the idle connection. */
    boolean stale() {
        try {
            // Unexpected data also makes the connection unusable. The socket is read directly, because a deadline of
            // the buffered input could pass before it is read at all.
            if (in.available() == 0) {
                var _ = transport.read(new byte[1], 0, 1, 1);
            }
            return true;
        } catch (SocketTimeoutException e) {
            return false;
        } catch (IOException e) {
            return true;
        }
    }

    @Override
    public void close() {
        try {
            transport.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A response without its body. */
    record Response(int status, InputStream body, boolean keepAlive) {

        boolean ok() {
            return status == 200;
        }

        /** Whether the node is not ready or knows no leader, so that another one may answer. */
        boolean noLeader() {
            return status == ErrorCode.NO_LEADER.httpStatus();
        }

        /**
         * This response if it is a success.
         *
         * @throws TakhinException with the error in the body otherwise
         */
        Response orThrow() throws IOException {
            if (!ok()) {
                throw new TakhinException(error());
            }
            return this;
        }

        byte[] bytes() throws IOException {
            var bytes = body.readNBytes(REPLY_BYTES_MAX + 1);
            if (bytes.length > REPLY_BYTES_MAX) {
                throw new HttpFormatException(413, "the reply is larger than " + REPLY_BYTES_MAX + " bytes");
            }
            return bytes;
        }

        /** The error in the body, or one with the status if the response does not come from takhin. */
        AdminError error() throws IOException {
            var bytes = bytes();
            try {
                return RecordJson.read(bytes, AdminError.class, RecordJson.Unknown.IGNORE);
            } catch (JsonFormatException e) {
                return AdminError.of(
                        ErrorCode.INTERNAL,
                        "unexpected response with status " + status + ": is this the admin port of takhin?");
            }
        }
    }
}
