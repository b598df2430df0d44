package io.takhin.raft.peer;

import io.takhin.raft.RatisForms;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;

/**
 * Checks the requests of the node that opened a session. A member may send Raft requests only as itself; other nodes
 * may only request the status of the cluster. Thread-safe.
 */
final class SessionCaller {

    private final PeerIdentity identity;
    private final PeerGate gate;
    private final PeerMessageHandler handler;
    private final ByteString raftId;

    SessionCaller(PeerIdentity identity, PeerGate gate, PeerMessageHandler handler) {
        this.identity = identity;
        this.gate = gate;
        this.handler = handler;
        this.raftId = RatisForms.id(identity.nodeId()).toByteString();
    }

    /**
     * Refuses a Raft request that names another node as its sender, or is not from a member.
     *
     * @throws PeerRefusalException if the peer is not a member, which it may not know yet
     * @throws PeerProtocolException if the peer violates the protocol
     */
    void check(RaftRpcRequestProto request) throws PeerRefusalException, PeerProtocolException {
        if (!request.getRequestorId().equals(raftId)) {
            throw new PeerProtocolException(this + " sent a Raft request of another node");
        }
        requireMember();
    }

    /**
     * Refuses requests of nodes that are not members.
     *
     * @throws PeerRefusalException if the peer is not a member
     */
    void requireMember() throws PeerRefusalException {
        if (!gate.isMember(identity)) {
            throw new PeerRefusalException(this + " is not a member of this cluster");
        }
    }

    /**
     * Refuses a message that only members may send.
     *
     * @throws PeerRefusalException if the peer is not a member
     */
    void check(PeerMessage message) throws PeerRefusalException {
        boolean allowed = message.kind() == PeerMessage.Kind.QUERY && handler.isPublic(message.content());
        if (!allowed && !gate.isMember(identity)) {
            throw new PeerRefusalException(this + " is not a member, and may only request the cluster's status");
        }
    }

    @Override
    public String toString() {
        return "node " + identity.nodeId();
    }
}
