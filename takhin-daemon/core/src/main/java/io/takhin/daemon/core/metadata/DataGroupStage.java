package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import java.util.List;

/**
 * The life cycle of a data group. It begins as {@link Serving} or as the target of a handover. Partitions move only to
 * data groups with a higher number, so none returns to one that it has left.
 *
 * <pre>
 * Halving, Taking, Replacing ──► Serving ──► Retired, once it has no partitions
 *                                Serving ──► Taking, for a merge
 *                              any other ──► Abandoned ──► Retired, once its replacement has the partitions
 * </pre>
 */
public sealed interface DataGroupStage {

    /** The data group keeps its partitions, unless it is the source of a handover. */
    record Serving() implements DataGroupStage {}

    /** The data group takes half of the partitions of a source group on the same nodes. */
    record Halving(int source) implements DataGroupStage {}

    /**
     * The data group takes the listed partitions, at most {@link #PARTITIONS_MAX}, from a source group on the same
     * nodes.
     */
    record Taking(int source, List<PartitionId> partitions) implements DataGroupStage {

        /** Maximum number of partitions that a placement names. More partitions are moved in several handovers. */
        public static final int PARTITIONS_MAX = 1000;

        /** Copies the first partitions of the list. */
        public Taking {
            partitions = partitions.stream().limit(PARTITIONS_MAX).toList();
        }
    }

    /**
     * The data group takes all partitions of an abandoned ({@link Abandoned}) source group, from the source's replica
     * on the new group's only node.
     */
    record Replacing(int source) implements DataGroupStage {}

    /**
     * The data group is abandoned: it has permanently lost its majority, and acknowledges nothing any more.
     *
     * @param term an upper bound of its term on all nodes, including the lost ones
     */
    record Abandoned(int term) implements DataGroupStage {}

    /** The data group has no partitions and is never used again, so all of its replicas are deleted. */
    record Retired() implements DataGroupStage {}
}
