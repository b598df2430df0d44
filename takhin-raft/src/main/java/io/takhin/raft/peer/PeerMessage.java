package io.takhin.raft.peer;

import java.nio.ByteBuffer;
import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.RaftClientRequestProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * A message between nodes that Raft itself does not need. In a frame of its kind it is
 *
 * <pre>u128 Raft group | content</pre>
 *
 * <p>A node of the previous release sends {@link PeerFrameType#MESSAGE} instead until it has applied the cluster's
 * feature level, for instance while it joins. That is a Ratis client request for a stale read, whose content is
 * {@code u8 kind | content}.
 *
 * @param kind the type of the request
 * @param group the Raft group that it concerns
 * @param content its content, from position to limit
 */
public record PeerMessage(Kind kind, UUID group, ByteBuffer content) {

    /** The type of a request. */
    public enum Kind {
        /** A request for information about the node or its replica, in JSON. */
        QUERY(1, PeerFrameType.QUERY),
        /** To propose an entry. */
        PROPOSAL(2, PeerFrameType.PROPOSAL),
        /** A request between the protocol handlers of two nodes. */
        CALL(3, PeerFrameType.CALL);

        private final byte code;
        private final PeerFrameType frame;

        Kind(int code, PeerFrameType frame) {
            this.code = (byte) code;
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

    /** Reads a message from a {@link PeerFrameType#MESSAGE}. */
    static PeerMessage of(RaftClientRequest request) throws PeerProtocolException {
        if (!request.is(RaftClientRequestProto.TypeCase.STALEREAD)) {
            throw new PeerProtocolException("peers can't write to the log of a Raft group");
        }
        var message = request.getMessage();
        var bytes = message == null ? ByteString.EMPTY : message.getContent();
        for (var kind : Kind.values()) {
            if (!bytes.isEmpty() && bytes.byteAt(0) == kind.code) {
                // Copied where the bytes are shared with the frame, which is read-only.
                return new PeerMessage(
                        kind,
                        request.getRaftGroupId().getUuid(),
                        ByteBuffer.wrap(bytes.substring(1).toByteArray()));
            }
        }
        throw new PeerProtocolException("a message of an unknown kind");
    }

    /** The answer to a {@link PeerFrameType#MESSAGE}. */
    static RaftClientReply reply(RaftClientRequest request, byte[] answer) {
        return RaftClientReply.newBuilder()
                .setRequest(request)
                .setSuccess()
                .setMessage(Message.valueOf(UnsafeByteOperations.unsafeWrap(answer)))
                .build();
    }
}
