package io.takhin.raft.peer;

import io.takhin.common.net.NodeTls;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.util.Optional;
import javax.net.ssl.SSLSocket;

/** Decides which nodes this node communicates with. Thread-safe; calls must not block. */
public interface PeerGate {

    /** The current identity of this node. */
    PeerIdentity self();

    /** The TLS settings of this node's connections. */
    default NodeTls tls() {
        return NodeTls.NONE;
    }

    /**
     * Serves a TLS connection of a client without a certificate, on the calling thread until it ends. By default it is
     * closed.
     */
    default void newcomer(SSLSocket connection) throws IOException {}

    /** Reports what a caller has claimed before its TLS handshake, which may fail. */
    default void claimed(PeerClaim claim) {}

    /** The current address of a peer, which may have moved since the membership was stored. */
    default String addressOf(RaftMember peer) {
        return peer.address();
    }

    /** The routes of this node's connections; empty if it connects only directly and is no relay for others. */
    default Optional<PeerRoutes> routes() {
        return Optional.empty();
    }

    /** Reports that the peer was reached and admitted at an address that {@link #addressOf} returned. */
    default void reached(RaftMember peer, String address) {}

    /** Reports that the peer was not reached at an address that {@link #addressOf} returned. */
    default void unreachable(RaftMember peer, String address) {}

    /**
     * Checks a node that connected to this one.
     *
     * @param peer the identity that it claims
     * @param wanted the id of the node that it wants to reach, or {@link RaftMember#UNKNOWN}
     * @return why it is refused, for users on both sides; empty if it is admitted
     */
    String checkCaller(PeerIdentity peer, int wanted);

    /**
     * Checks a node that this one connected to.
     *
     * @param peer the identity that it claims
     * @param wanted the peer that this node wanted to reach
     * @return why it is refused; empty if it is the right one
     */
    String checkAnswer(PeerIdentity peer, RaftMember wanted);

    /**
     * Whether an admitted node is a member of this node's cluster. Others, such as removed nodes, may only ask for its
     * status.
     */
    default boolean isMember(PeerIdentity peer) {
        return !peer.clusterId().isEmpty();
    }

    /**
     * Maximum number of bytes of received messages on the heap, for each direction of connections. The default suits
     * nodes that exchange no entries.
     */
    default long messageBytesMax() {
        return 16 << 20;
    }

    /**
     * Whether this node grants a candidate's pre-vote. It refuses if it could serve clients itself and does not know
     * that the candidate can.
     */
    default boolean supports(int candidate) {
        return true;
    }

    /** An admitted node has opened another connection to this one. */
    default void connected(PeerIdentity peer) {}

    /** An admitted node's connection was closed. */
    default void disconnected(PeerIdentity peer) {}

    /** A peer refused this node, for this reason. */
    void refused(PeerIdentity by, String reason);

    /** Admits all nodes: for a node that does not belong to a cluster yet. */
    static PeerGate open(PeerIdentity self) {
        return open(self, NodeTls.NONE);
    }

    /** Admits all nodes with a valid certificate. */
    static PeerGate open(PeerIdentity self, NodeTls tls) {

        return new PeerGate() {
            @Override
            public NodeTls tls() {
                return tls;
            }

            @Override
            public PeerIdentity self() {
                return self;
            }

            @Override
            public String checkCaller(PeerIdentity peer, int wanted) {
                return "";
            }

            @Override
            public String checkAnswer(PeerIdentity peer, RaftMember wanted) {
                return "";
            }

            @Override
            public void refused(PeerIdentity by, String reason) {
                // The peer sees that the connection is closed.
            }
        };
    }
}
