package io.takhin.common.net;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The three ports of a node, told apart after a connection has failed, so that the error can name the wrong one. */
public enum PortKind {
    KAFKA("a Kafka port"),
    RAFT("a Raft port"),
    ADMIN("an admin port or another HTTP server");

    /** The first bytes of the probe: the size, the key and the version of an ApiVersions request. */
    private static final long PROBE = 0x0000_000E_0012_0000L;

    /** The answer of a Raft port to the probe. */
    private static final long RAFT_ANSWER = 0x7461_6B68_696E_0000L;

    private static final int CORRELATION_ID = 0x7461_6B68;
    private static final int HTTP = 0x4854_5450;

    /** The client id of the probe: an empty line, so that an HTTP server sees the end of a request. */
    private static final int EMPTY_LINE = 0x0D0A_0D0A;

    private static final int PROBE_BYTES = 18;
    private static final int TIMEOUT_MS = 1000;

    private final String text;

    PortKind(String text) {
        this.text = text;
    }

    /**
     * Probes {@code HOST:PORT} and describes the port if it is of another kind than this one and has no TLS; otherwise
     * returns empty. Blocks for a few seconds at most.
     */
    public Optional<String> mismatch(String address) {
        int colon = address.lastIndexOf(':');
        try (var socket = new Socket()) {
            socket.connect(
                    new InetSocketAddress(
                            address.substring(0, Math.max(0, colon)), Integer.parseInt(address.substring(colon + 1))),
                    TIMEOUT_MS);
            socket.setSoTimeout(TIMEOUT_MS);
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(PROBE_BYTES)
                            .putLong(PROBE)
                            .putInt(CORRELATION_ID)
                            .putShort((short) Integer.BYTES)
                            .putInt(EMPTY_LINE)
                            .array());
            return of(new DataInputStream(socket.getInputStream()).readLong())
                    .filter(kind -> kind != this)
                    .map(kind -> kind.text);
        } catch (IOException | IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /**
     * The bytes that a Raft port sends before it closes a connection that began with {@code preface}; empty unless the
     * preface is that of the probe.
     */
    public static byte[] raftAnswer(long preface) {
        return preface == PROBE
                ? ByteBuffer.allocate(Long.BYTES).putLong(RAFT_ANSWER).array()
                : new byte[0];
    }

    private static Optional<PortKind> of(long answer) {
        if (answer == RAFT_ANSWER) {
            return Optional.of(RAFT);
        }
        return answer >>> Integer.SIZE == HTTP
                ? Optional.of(ADMIN)
                : Optional.of(KAFKA).filter(_ -> (int) answer == CORRELATION_ID);
    }
}
