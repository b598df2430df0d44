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
        /** It can get more. */
        USABLE,
        /** It has just become reachable: it can get new, empty data groups, but nothing is copied to it. */
        STARTING,
        /** It is unreachable for a short time. It keeps what it has. */
        UNREACHABLE,
        /** It is unreachable for a long time. Its replicas are re-created if other nodes can have them. */
        LOST,
        /** All of its replicas move to other nodes. */
        EMPTIED
    }

    /** Its id. */
    public int id() {
        return address.id();
    }

    /** The node as it will be when it has started. */
    PlacementNode started() {
        return state == State.STARTING ? new PlacementNode(address, rack, State.USABLE, freeBytes) : this;
    }
}
