package io.takhin.raft.peer;

import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;

/**
 * The handshake of a connection between nodes, after {@link PeerChannel#PREFACE}. Each side sends
 *
 * <pre>u32 bytes that follow | JSON</pre>
 *
 * <p>The connecting side sends a {@link Greeting} and then requests, without waiting; the other side answers with a
 * {@link Welcome} before it handles any of them. Older nodes ignore new members of the JSON.
 */
final class PeerHandshake {

    /**
     * Maximum size of a handshake message. An identity can name each Raft group twice, and has the index of its last
     * entry.
     */
    private static final int BYTES_MAX = (16 << 10) + 56 * PeerLimits.RAFT_GROUPS_MAX;

    /** The bytes "HTTP", with which a response of the admin listener starts. */
    private static final int HTTP = 0x48545450;

    private PeerHandshake() {}

    /**
     * Sent by the connecting side.
     *
     * @param from its identity
     * @param wanted the Ratis id of the node that it wants to reach
     */
    record Greeting(PeerIdentity from, String wanted) {}

    /**
     * Sent by the accepting side.
     *
     * @param from its identity
     * @param refusal why it closes the connection, empty if it does not
     */
    record Welcome(PeerIdentity from, String refusal) {}

    static byte[] toBytes(Record message) {
        var json = RecordJson.toBytes(message);
        return ByteBuffer.allocate(Integer.BYTES + json.length)
                .putInt(json.length)
                .put(json)
                .array();
    }

    static <T extends Record> T read(InputStream in, Class<T> type) throws IOException {
        int size = ByteBuffer.wrap(bytes(in, Integer.BYTES)).getInt();
        if (size == HTTP) {
            throw new PeerProtocolException("that is an admin port or another HTTP server, not a Raft port");
        }
        if (size < 2 || size > BYTES_MAX) {
            throw new PeerProtocolException("a handshake of " + size + " bytes; the limit is " + BYTES_MAX);
        }
        try {
            return RecordJson.read(bytes(in, size), type, RecordJson.Unknown.IGNORE);
        } catch (JsonFormatException e) {
            throw new PeerProtocolException("an invalid handshake: " + e.getMessage());
        }
    }

    private static byte[] bytes(InputStream in, int size) throws IOException {
        var bytes = in.readNBytes(size);
        if (bytes.length < size) {
            throw new EOFException("the peer closed the connection");
        }
        return bytes;
    }
}
