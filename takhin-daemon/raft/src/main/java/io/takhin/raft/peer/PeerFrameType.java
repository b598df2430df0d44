package io.takhin.raft.peer;

import java.io.IOException;

/** The content of a frame: a request of Raft, given by its protocol buffer in Ratis, a message, or an answer. */
enum PeerFrameType {
    /** {@code RequestVoteRequestProto} (Raft §5.2). */
    VOTE(1, PeerFrameType.SMALL),
    /** {@code AppendEntriesRequestProto} (Raft §5.3), heartbeats included. */
    APPEND(2, PeerChannel.FRAME_BYTES_MAX),
    /**
     * {@code InstallSnapshotRequestProto}: only a notification that the leader has purged needed entries, never a
     * snapshot.
     */
    INSTALL(3, PeerFrameType.SMALL),
    /** {@code StartLeaderElectionRequestProto}, used to transfer leadership. */
    ELECTION(4, PeerFrameType.SMALL),
    /** {@code ReadIndexRequestProto} (Raft §6.4). */
    READ_INDEX(5, PeerFrameType.SMALL),
    /** {@code SetConfigurationRequestProto}. */
    CONFIGURATION(6, PeerFrameType.SMALL),
    /** {@code TransferLeadershipRequestProto}. */
    TRANSFER(7, PeerFrameType.SMALL),
    /** A {@link PeerMessage}: a request for information about the node or its replica. */
    QUERY(8, PeerChannel.FRAME_BYTES_MAX),
    /** A {@link PeerMessage}: an entry to propose. */
    PROPOSAL(9, PeerChannel.FRAME_BYTES_MAX),
    /** A {@link PeerMessage}: a request between protocol handlers. */
    CALL(10, PeerChannel.FRAME_BYTES_MAX),
    /**
     * {@code i32 node id}: a request to relay this connection to that member, see {@link PeerRoutes}. After an empty
     * answer, the TCP connection carries a new handshake with that node, including its own TLS, which the relay passes
     * on unchanged.
     */
    RELAY(11, Integer.BYTES),
    /** The heartbeats of several Raft groups, see {@link HeartbeatBatch}. */
    HEARTBEATS(12, HeartbeatBatch.BYTES_MAX),

    /** The answer: the protocol buffer that belongs to the request, or the bytes that belong to the message. */
    ANSWER(100, PeerChannel.FRAME_BYTES_MAX),
    /** A failure to answer, see {@link PeerFailure}. */
    FAILURE(101, PeerFrameType.SMALL);

    /**
     * The size limit of small frames: enough for a header and two configurations of a Raft group, or the text of an
     * error.
     */
    private static final int SMALL = 1536 + 2 * PeerLimits.MEMBERS_MAX * PeerLimits.MEMBER_BYTES;

    private final byte code;
    private final int bytesMax;

    PeerFrameType(int code, int bytesMax) {
        this.code = (byte) code;
        this.bytesMax = bytesMax;
    }

    byte code() {
        return code;
    }

    /** Refuses a message whose size exceeds the limit of this kind. */
    void check(int size) throws PeerProtocolException {
        if (size < 0 || size > bytesMax) {
            throw new PeerProtocolException("a frame of " + size + " bytes; the limit for " + this + " is " + bytesMax);
        }
    }

    static PeerFrameType of(byte code) throws IOException {
        for (var kind : values()) {
            if (kind.code == code) {
                return kind;
            }
        }
        throw new PeerProtocolException("a frame of an unknown kind: " + code);
    }
}
