package io.takhin.raft.peer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;

/**
 * The body of a {@link PeerFrameType#HEARTBEATS} frame, which has an {@code AppendEntriesRequestProto} without entries
 * for each Raft group, and that of its answer, which has their replies in the same order. An empty reply stands for a
 * request that has failed.
 *
 * <pre>repeated: u32 bytes, big-endian | protocol buffer</pre>
 */
final class HeartbeatBatch {

    /** Maximum number of messages; a node with more sends several frames. */
    static final int COUNT_MAX = 64;

    /** Maximum size of a batch. Each heartbeat has a header and the commit index of each member. */
    static final int BYTES_MAX = COUNT_MAX * (1 + PeerLimits.MEMBERS_MAX) * PeerLimits.MEMBER_BYTES;

    private HeartbeatBatch() {}

    static ByteBuffer toBytes(List<? extends MessageLite> messages) {
        int size = 0;
        for (var message : messages) {
            size += Integer.BYTES + message.getSerializedSize();
        }
        var bytes = ByteBuffer.allocate(size);
        for (var message : messages) {
            bytes.putInt(message.getSerializedSize()).put(message.toByteArray());
        }
        return bytes.flip();
    }

    /**
     * Parses the messages, which do not refer to the body.
     *
     * @throws IOException if it is malformed
     */
    static <T> List<T> read(byte[] body, Parser<T> parser) throws IOException {
        var messages = new ArrayList<T>();
        for (var in = ByteBuffer.wrap(body); in.hasRemaining(); ) {
            int size = in.remaining() < Integer.BYTES ? -1 : in.getInt();
            if (size < 0 || size > in.remaining() || messages.size() == COUNT_MAX) {
                throw new PeerProtocolException("a malformed batch of heartbeats");
            }
            var message = new byte[size];
            in.get(message);
            MessageObjects.check(message, parser, MessageObjects.PART_MAX);
            messages.add(parser.parseFrom(message));
        }
        return messages;
    }
}
