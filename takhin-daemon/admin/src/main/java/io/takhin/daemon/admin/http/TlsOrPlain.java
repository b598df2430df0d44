package io.takhin.daemon.admin.http;

import io.takhin.common.http.TcpTransport;
import io.takhin.common.http.TlsTransport;
import io.takhin.common.http.Transport;
import io.takhin.common.net.HandshakeLimit;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;

/**
 * A TCP connection that detects TLS by its first byte: a TLS handshake starts with 22, an HTTP request with a letter.
 * The client always sends first.
 */
final class TlsOrPlain implements Transport {

    private static final int HANDSHAKE = 22;
    private static final int HANDSHAKE_MS_MAX = 10_000;

    private final SocketChannel channel;
    private final Supplier<Optional<SSLContext>> tls;
    private final TcpTransport plain;
    private volatile Transport transport;
    private boolean detected;

    /** Wraps a connected channel; {@code tls} supplies no context if the node has no certificate. */
    TlsOrPlain(SocketChannel channel, Supplier<Optional<SSLContext>> tls) throws IOException {
        this.channel = channel;
        this.tls = tls;
        this.plain = new TcpTransport(channel);
        this.transport = plain;
    }

    /** Whether the client uses TLS. Known after the first read. */
    boolean secured() {
        return transport != plain;
    }

    @Override
    public int read(byte[] target, int offset, int length, int timeoutMs) throws IOException {
        if (detected) {
            return transport.read(target, offset, length, timeoutMs);
        }
        int count = plain.read(target, offset, 1, timeoutMs);
        detected = true;
        var context = count == 1 && target[offset] == HANDSHAKE ? tls.get() : Optional.<SSLContext>empty();
        if (context.isEmpty()) {
            return count;
        }
        transport = new TlsTransport(handshake(context.get(), target[offset], timeoutMs));
        return transport.read(target, offset, length, timeoutMs);
    }

    private SSLSocket handshake(SSLContext context, byte first, int timeoutMs) throws IOException {
        var consumed = new ByteArrayInputStream(new byte[] {first});
        var socket = (SSLSocket) context.getSocketFactory().createSocket(channel.socket(), consumed, true);
        var parameters = socket.getSSLParameters();
        // The client chooses the cipher: CLI commands run without the optimizing JIT compiler, and prefer a cipher that
        // is fast without it.
        parameters.setUseCipherSuitesOrder(false);
        socket.setSSLParameters(parameters);
        try (var _ = new HandshakeLimit(channel, Math.min(timeoutMs, HANDSHAKE_MS_MAX))) {
            socket.startHandshake();
        }
        return socket;
    }

    @Override
    public int write(ByteBuffer source) throws IOException {
        return transport.write(source);
    }

    @Override
    public void shutdownOutput() throws IOException {
        transport.shutdownOutput();
    }

    @Override
    public boolean isOpen() {
        return channel.isOpen();
    }

    /** Skips the closing handshake of TLS, which could block. HTTP marks the end of a response itself. */
    @Override
    public void close() throws IOException {
        channel.close();
    }
}
