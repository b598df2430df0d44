package io.takhin.raft.peer;

import java.nio.ByteBuffer;
import java.util.UUID;

/**
 * A message between nodes that Raft itself does not need. In a frame of its kind it is
 *
 * <pre>u128 Raft group | content</pre>
 *
 * @param kind the type of the request
 * @param group the Raft group that it concerns
 * @param content its content, from position to limit
 */
public record PeerMessage(Kind kind, UUID group, ByteBuffer content) {

    /** The type of a request. */
    public enum Kind {
        /** A request for information about the node or its replica, in JSON. */
        QUERY(PeerFrameType.QUERY),
        /** An entry to propose. */
        PROPOSAL(PeerFrameType.PROPOSAL),
        /** A request between the protocol handlers of two nodes. */
        CALL(PeerFrameType.CALL);

        private final PeerFrameType frame;

        Kind(PeerFrameType frame) {
            this.frame = frame;
        }

        PeerFrameType frame() {
            return frame;
        }
    }

    private static final int GROUP_BYTES = 2 * Long.BYTES;

    /** Reads a message from a frame of its kind. */
    static PeerMessage of(Kind kind, byte[] body) throws PeerProtocolException {
        if (body.length < GROUP_BYTES) {
            throw new PeerProtocolException("a message without a Raft group");
        }
        var bytes = ByteBuffer.wrap(body);
        return new PeerMessage(kind, new UUID(bytes.getLong(), bytes.getLong()), bytes);
    }

    /** The Raft group as it precedes the content in a frame. */
    ByteBuffer groupBytes() {
        return ByteBuffer.allocate(GROUP_BYTES)
                .putLong(group.getMostSignificantBits())
                .putLong(group.getLeastSignificantBits())
                .flip();
    }
}
