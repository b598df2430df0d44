package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.port.Subscription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A {@link LogStore} of replicas. It does not delete records by itself: retention uses {@link ReplicaLog#trimTo}. A
 * failed log does not affect others: methods for several logs return the failures by partition.
 */
public interface ReplicaStore extends LogStore {

    /** The log of a partition, if this node has it. */
    Optional<ReplicaLog> replica(PartitionId partition);

    /**
     * Like {@link #open}, but skips logs that can't be opened, and keeps logs of other topics in place.
     *
     * @param offsets the partitions to open, with their offsets in the snapshots. A log that ends earlier is damaged;
     *     later records are dropped. It may start later, if it has applied a later trim
     */
    Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, OffsetRange> offsets, Progress progress) throws IOException;

    /**
     * The directories that hold records of the given partitions, including directories in the trash. The argument maps
     * each partition to its topic.
     */
    Map<PartitionId, List<Path>> directories(Map<PartitionId, TopicState> partitions);

    /** The partitions of a topic that have files, even if no log was opened for them, or they were added later. */
    Set<PartitionId> stored(TopicState topic) throws IOException;

    /** Moves away logs on disk whose topic is not one of these. */
    void removeStrays(Collection<TopicId> known) throws IOException;

    /**
     * Adds the logs of these partitions that the store does not have yet, discarding older files on disk. Applies the
     * topic's configs to the logs of all these partitions.
     */
    Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions);

    /**
     * Applies a topic's configs to these logs in whatever state they are, also if they are added later. A reopening, a
     * repair or a salvage never changes the configs, because its caller's topic may be outdated.
     */
    default void configure(TopicState topic, Collection<PartitionId> partitions) {
        // Logs in memory have no configs.
    }

    /** Closes these logs of a topic, and deletes their records as soon as the {@link RemovalRule} allows it. */
    void remove(TopicState topic, Collection<PartitionId> partitions) throws IOException;

    /** Reopens a failed log from disk, after closing its files. It may end before or after the expected offsets. */
    ReplicaLog reopen(TopicState topic, PartitionId partition, OffsetRange offsets) throws IOException;

    /** Provides records of another replica. */
    @FunctionalInterface
    interface Batches {
        /** Returns complete batches, starting with the first batch that ends after this offset. */
        CopiedBatches from(long offset) throws IOException;

        /**
         * Called before a repair from this source writes a segment of this size, mostly from its own intact batches.
         * Throws {@link NoRoomForCopyException} if the segment does not fit.
         */
        default void requireRoom(long bytes) {}
    }

    /**
     * Replaces the damaged batches of a failed log, after closing its files. {@link #reopen} opens it again.
     *
     * @param offsets the offsets that the log is reverted to afterwards
     * @return the number of replaced batches; empty if the bytes of replicas differ, so that the caller has to
     *     {@link #empty} the log and copy all records
     */
    default OptionalInt repair(TopicState topic, PartitionId partition, OffsetRange offsets, Batches source)
            throws IOException {
        return OptionalInt.empty();
    }

    /** Deletes the files of a log that {@link #repair} has closed. */
    default void empty(TopicState topic, PartitionId partition) throws IOException {}

    /**
     * Rewrites a log with the valid batches that it and other replicas have, and with gaps for the rest. On return it
     * is durable and open, and ends at the end of the offsets. Nothing may append to it meanwhile, except in a dry run.
     *
     * @param others the {@link #validBatches} of the other replicas; if one of them fails, nothing is changed
     * @param dryRun whether to only determine the result
     * @param accepts whether a result may replace the log; if not, this fails and changes nothing
     */
    LogLoss salvage(
            TopicState topic,
            PartitionId partition,
            OffsetRange offsets,
            List<Batches> others,
            boolean dryRun,
            Predicate<LogLoss> accepts)
            throws IOException;

    /**
     * Rewrites a log without the records that another replica's salvage has lost, so that both are equal. Durable on
     * return. Nothing may append to it meanwhile.
     *
     * @throws DamagedLogException if other records are damaged; nothing is changed then
     */
    default void discard(PartitionId partition, LostOffsets lost) throws IOException {}

    /** A salvage that accepts any loss. */
    default LogLoss salvage(
            TopicState topic, PartitionId partition, OffsetRange offsets, List<Batches> others, boolean dryRun)
            throws IOException {
        return salvage(topic, partition, offsets, others, dryRun, _ -> true);
    }

    /**
     * Reads the first valid batches that end after an offset from the files of a log, which may be damaged and closed.
     * Returns at most {@code bytesMax} bytes, but at least one batch; empty if there is no such batch. May scan a whole
     * segment.
     */
    default CopiedBatches validBatches(PartitionId partition, long offset, int bytesMax) throws IOException {
        return new CopiedBatches(ByteBuffer.allocate(0), Expirations.NONE);
    }

    /** Handles damage that a read or a background check has found. */
    @FunctionalInterface
    interface DamageHandler {
        /**
         * Returns whether the log will be repaired automatically; otherwise an operator has to repair it. Must not
         * block.
         */
        boolean repairs(PartitionId partition, IOException damage);
    }

    /** Sets the handler of damaged logs. */
    default void onDamage(DamageHandler handler) {
        // Stores in memory are never damaged.
    }

    /** The partitions whose logs are open. All other logs are closed and already flushed. */
    Collection<PartitionId> openPartitions();

    /** Flushes the logs of these partitions; ignores those that this node does not have. */
    Map<PartitionId, Exception> flush(Collection<PartitionId> partitions);

    /** Runs a task for each of these partitions, for several at the same time if that is faster. */
    default void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        partitions.forEach(task);
    }

    /** Starts compactions only of the logs that meet a condition, which replaces the previous one. Thread-safe. */
    default void compactOnlyIf(Predicate<PartitionId> condition) {}

    /** Keeps new compactions of a log from starting, until the result is closed. Thread-safe. */
    default Subscription pauseCompaction(PartitionId partition) {
        return () -> {};
    }

    /**
     * Sets whether logs that are removed and log tails that are truncated within the next day are kept for a day, for
     * an operator.
     */
    void keepTruncated(boolean keep);

    /**
     * Notes that a copy from a node that no longer answers was interrupted. Logs may then end with copied records that
     * no Raft log on this node has.
     */
    void copyInterrupted() throws IOException;

    /** Sets the rule for when removed logs and truncated log tails may be deleted from disk. */
    void follow(RemovalRule rule);
}
