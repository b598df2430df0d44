package io.takhin.daemon.core.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import java.util.List;

/**
 * A change of the nodes of one data group.
 *
 * @param before the present placement; without nodes for a group that is added
 * @param nodes the nodes afterwards
 * @param sizeBytes the size of the records that each new node copies
 * @param reason why, for users
 */
public record PlacementMove(DataGroupPlacement before, List<Integer> nodes, long sizeBytes, String reason) {

    /** Copies the list. */
    public PlacementMove {
        nodes = nodes.stream().sorted().toList();
    }

    /** The placement afterwards. */
    public DataGroupPlacement after() {
        return before.on(nodes);
    }

    /** The nodes that get a replica. */
    public List<Integer> adding() {
        return after().adding(before.nodes());
    }

    /** The size of all copies, in bytes. */
    public long copiedBytes() {
        return sizeBytes * adding().size();
    }
}
