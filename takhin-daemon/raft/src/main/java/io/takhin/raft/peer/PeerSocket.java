package io.takhin.raft.peer;

import io.takhin.common.net.HandshakeLimit;
import io.takhin.common.net.NodeTls;
import io.takhin.common.net.PortKind;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.OptionalInt;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;

/**
 * The streams of a connection between nodes, with TLS if the cluster uses it. The first byte distinguishes them: a TLS
 * handshake starts with 22. Sockets must be those of blocking channels.
 *
 * @param in data from the peer, buffered
 * @param out data to the peer
 * @param node the node named in the peer's certificate; empty without TLS
 */
public record PeerSocket(InputStream in, OutputStream out, OptionalInt node) {

    private static final int HANDSHAKE = 22;
    private static final int TLS_RECORD_BYTES = 16 << 10;

    /** All releases support TLS 1.3, and it reveals less than TLS 1.2. */
    private static final String[] PROTOCOLS = {"TLSv1.3"};

    /** Whether the peer can be this node: its certificate names it, or it has none. */
    public boolean isOf(int nodeId) {
        return node.isEmpty() || node.getAsInt() == nodeId;
    }

    /** Starts TLS on an outgoing connection, if required. */
    public static PeerSocket connected(Socket socket, NodeTls tls, PeerClaim claim, int timeoutMs) throws IOException {
        if (!tls.required()) {
            return plain(socket);
        }
        var address = socket.getInetAddress().getHostAddress();
        var secured = (SSLSocket) context(tls).getSocketFactory().createSocket(socket, address, socket.getPort(), true);
        var parameters = secured.getSSLParameters();
        parameters.setApplicationProtocols(claim.protocols());
        secured.setSSLParameters(parameters);
        return handshake(secured, tls, timeoutMs);
    }

    /**
     * Starts TLS on an incoming connection if the peer does.
     *
     * @throws PeerProtocolException if the connection is plain and TLS is required, or if it uses TLS and this node has
     *     no certificate
     * @throws NewcomerException if the client has no certificate; the connection stays open
     */
    public static PeerSocket accepted(Socket socket, PeerGate gate, int timeoutMs) throws IOException {
        var tls = gate.tls();
        byte[] consumed;
        try (var _ = new HandshakeLimit(socket, timeoutMs)) {
            consumed = readStart(socket.getInputStream());
        }
        int first = consumed.length == 0 ? -1 : consumed[0];
        if (first == HANDSHAKE) {
            PeerClaim.in(consumed).ifPresent(gate::claimed);
            if (tls.context().isEmpty()) {
                throw new PeerProtocolException("a connection with TLS, but this node has no certificate");
            }
            var secured = (SSLSocket)
                    context(tls).getSocketFactory().createSocket(socket, new ByteArrayInputStream(consumed), true);
            secured.setWantClientAuth(true);
            secured.setEnabledProtocols(PROTOCOLS);
            try (var _ = new HandshakeLimit(secured, timeoutMs)) {
                secured.startHandshake();
            }
            if (!hasCertificate(secured.getSession())) {
                throw new NewcomerException(secured);
            }
            return named(secured, tls);
        }
        if (tls.required()) {
            if (first == 0) {
                answerProbe(socket, timeoutMs);
            }
            throw new PeerProtocolException("a plain connection, but this cluster requires TLS between nodes");
        }
        return plain(socket, consumed);
    }

    /** Reads the first byte, and the rest of the TLS record if it begins one (RFC 8446 §5.1). */
    private static byte[] readStart(InputStream in) throws IOException {
        var first = in.readNBytes(1);
        if (first.length == 0 || first[0] != HANDSHAKE) {
            return first;
        }
        int versionAndLength = new DataInputStream(in).readInt();
        var content = in.readNBytes(Math.min(versionAndLength & 0xFFFF, TLS_RECORD_BYTES));
        return ByteBuffer.allocate(1 + Integer.BYTES + content.length)
                .put(first)
                .putInt(versionAndLength)
                .put(content)
                .array();
    }

    /**
     * Tells a command that was given this port by mistake that it is the Raft port. The probe's first byte, 0, has been
     * read.
     */
    private static void answerProbe(Socket socket, int timeoutMs) throws IOException {
        try (var _ = new HandshakeLimit(socket, timeoutMs)) {
            var plain = plain(socket, (byte) 0);
            plain.out.write(PortKind.raftAnswer(new DataInputStream(plain.in).readLong()));
        }
    }

    static PeerSocket plain(Socket socket, byte... consumed) throws IOException {
        return new PeerSocket(
                new ChannelInput(socket.getChannel(), consumed), socket.getOutputStream(), OptionalInt.empty());
    }

    private static SSLContext context(NodeTls tls) throws IOException {
        return tls.context().orElseThrow(() -> new IOException("this node has no certificate"));
    }

    private static PeerSocket handshake(SSLSocket secured, NodeTls tls, int timeoutMs) throws IOException {
        try (var _ = new HandshakeLimit(secured, timeoutMs)) {
            secured.setEnabledProtocols(PROTOCOLS);
            secured.startHandshake();
        }
        return named(secured, tls);
    }

    private static PeerSocket named(SSLSocket secured, NodeTls tls) throws IOException {
        int node = tls.node(secured.getSession());
        return new PeerSocket(
                new BufferedInputStream(secured.getInputStream(), TLS_RECORD_BYTES),
                secured.getOutputStream(),
                OptionalInt.of(node));
    }

    private static boolean hasCertificate(SSLSession session) {
        try {
            return session.getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException e) {
            return false;
        }
    }
}
