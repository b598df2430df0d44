package io.takhin.raft.peer;

import io.takhin.common.config.Limit;

/**
 * Upper bounds for what a node sends to its peers. Senders keep to these bounds, and each limit of a receiver is
 * derived from them, so that no node refuses another node's message.
 */
public final class PeerLimits {

    /** Maximum number of members of a Raft group. */
    @Limit(of = "Nodes of a cluster, including learners", value = "further ones are refused")
    public static final int MEMBERS_MAX = 100;

    /**
     * Maximum number of Raft groups on a node: the metadata group, and each data group together with the group that it
     * replaces.
     */
    public static final int RAFT_GROUPS_MAX = 1 + 2 * 512;

    /** Maximum number of entries in an append request. */
    public static final int ENTRIES_MAX = 256;

    /** Maximum size of the content of a {@link PeerMessage}, and of its answer. */
    public static final int MESSAGE_BYTES_MAX = PeerChannel.FRAME_BYTES_MAX - 2 * Long.BYTES;

    /** The size of a member in a message: its id, the longest DNS name, a port and a commit index. */
    static final int MEMBER_BYTES = 320;

    private PeerLimits() {}
}
