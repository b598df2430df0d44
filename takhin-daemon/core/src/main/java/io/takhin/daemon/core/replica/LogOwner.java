package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.metadata.TopicState;

/**
 * Whose a partition log is. The log's manifest stores this value, and only the data group that it names writes the log.
 *
 * @param cluster a hash of the cluster's id
 * @param epoch the recovery epoch of the metadata in which the data group last learned of the topic
 * @param history the {@link Generation#history}. Logs of one cluster and history never disagree about an offset
 * @param generation the {@link Generation#number}
 * @param group the number of the data group. Two data groups have the same generation only if a recovery has cancelled
 *     the handover to the one with the lower number
 */
public record LogOwner(int cluster, int epoch, int history, int generation, int group, State state) {

    /** The owner of a log that no data group has claimed yet. */
    public static final LogOwner NONE = new LogOwner(0, 0, -1, 0, -1, State.WHOLE);

    /** How far a log follows its data group. The ordinals are stored. */
    public enum State {
        /** The log may lack records that a snapshot names, and may have records that no local Raft log has. */
        COPYING,
        /** The log has all records that the node's snapshot of the data group names. */
        WHOLE,
        /** The data group has handed the log over, and appends nothing more. */
        RELEASED
    }

    /** The owner of a whole log according to a description of its topic, which has this {@link MetadataIndex}. */
    public static LogOwner of(String clusterId, TopicState topic, int partition, long metadataIndex) {
        var generation = topic.generation(partition);
        return new LogOwner(
                clusterId.hashCode(),
                MetadataIndex.epoch(metadataIndex),
                generation.history(),
                generation.number(),
                topic.groups().get(partition),
                State.WHOLE);
    }

    /** A copy in another state. */
    public LogOwner in(State next) {
        return next == state ? this : new LogOwner(cluster, epoch, history, generation, group, next);
    }

    /** Whether this names a generation of a data group, in any state. */
    public boolean is(int dataGroup, int generationNumber) {
        return group == dataGroup && generation == generationNumber;
    }

    /** Whether this owner has taken the partition over from {@code other}, by one handover or several. */
    public boolean supersedes(LogOwner other) {
        // No handover leads to generation 0; the conversion of a standalone node may choose any data group for it.
        boolean isLater =
                generation == other.generation ? generation > 0 && group > other.group : generation > other.generation;
        return isLater && cluster == other.cluster && history >= other.history;
    }
}
