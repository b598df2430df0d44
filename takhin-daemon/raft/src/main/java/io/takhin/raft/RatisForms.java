package io.takhin.raft;

import java.util.UUID;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;

/** Converts members, log positions and Raft group ids to and from Ratis's types. */
public final class RatisForms {

    /**
     * The mark of a standby in a configuration: a priority above that of all other members. Ratis stores the priority
     * of a member without a vote, but never uses it.
     */
    public static final int STANDBY_PRIORITY = 2;

    private RatisForms() {}

    /** A member. All priorities are 0: otherwise leadership could not be transferred freely. */
    public static RaftPeer peer(RaftMember member) {
        return RaftPeer.newBuilder()
                .setId(id(member))
                .setAddress(member.address())
                .build();
    }

    /** The peer id of a member; derived from its address if its node id is unknown. */
    public static RaftPeerId id(RaftMember member) {
        // A made-up id is used because Ratis would otherwise remember a wrong address under a real node's id.
        return member.id() == RaftMember.UNKNOWN ? RaftPeerId.valueOf("at-" + member.address()) : id(member.id());
    }

    public static RaftPeerId id(int nodeId) {
        return RaftPeerId.valueOf("n" + nodeId);
    }

    public static RaftMember member(RaftPeer peer) {
        return new RaftMember(nodeId(peer.getId()), peer.getAddress());
    }

    /** The node id for a peer id; {@link RaftMember#UNKNOWN} if the peer id was derived from an address. */
    public static int nodeId(RaftPeerId id) {
        return nodeId(id.toString());
    }

    /** The node id for a peer id in text form. */
    public static int nodeId(String id) {
        try {
            return id.startsWith("n")
                    ? Math.max(RaftMember.UNKNOWN, Integer.parseInt(id, 1, id.length(), 10))
                    : RaftMember.UNKNOWN;
        } catch (NumberFormatException e) {
            return RaftMember.UNKNOWN;
        }
    }

    public static RaftGroupId group(UUID id) {
        return RaftGroupId.valueOf(id);
    }

    public static TermIndex at(LogPosition position) {
        return TermIndex.valueOf(position.term(), position.index());
    }

    public static LogPosition position(TermIndex entry) {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }

    public static LogPosition position(TermIndexProto entry) {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }

    public static LogPosition position(LogEntryProto entry) {
        return new LogPosition(entry.getTerm(), entry.getIndex());
    }
}
