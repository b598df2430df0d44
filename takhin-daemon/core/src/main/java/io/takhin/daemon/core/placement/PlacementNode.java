package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.NodeAddress;

/**
 * A voter as the {@link PlacementPlanner} sees it.
 *
 * @param address its id and Raft address
 * @param rack its rack or zone, empty if it has none
 * @param state whether it can have replicas
 * @param freeBytes the space on its disk that is left for records
 */
public record PlacementNode(NodeAddress address, String rack, State state, long freeBytes) {

    /** Whether a node can have replicas. */
    public enum State {
        /** The node can receive more replicas. */
        USABLE,
        /**
         * The node has just become reachable, or can't lead now. It can get new, empty data groups, but no records are
         * copied to it.
         */
        STARTING,
        /** The node has been unreachable for a short time. It keeps its replicas. */
        UNREACHABLE,
        /**
         * The node has been unreachable for longer than {@code raft.replaceAfter}. Its replicas are re-created on other
         * nodes if possible.
         */
        LOST,
        /** An operator has requested that all replicas of the node move to other nodes. */
        EMPTIED,

        /** The node is being emptied and is unreachable, like a lost one that an operator is removing. */
        EMPTIED_UNREACHABLE;

        boolean isReachable() {
            return this == USABLE || this == STARTING || this == EMPTIED;
        }
    }

    /** The node's id. */
    public int id() {
        return address.id();
    }

    /** Returns this node as it will be once it has finished starting, for predictions of later moves. */
    PlacementNode started() {
        return state == State.STARTING ? new PlacementNode(address, rack, State.USABLE, freeBytes) : this;
    }
}
