package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.record.Expirations;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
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
 * A {@link LogStore} of replicas. It cuts or removes a log only as {@link LogFate} decides for the claims that the
 * caller passes; retention uses {@link ReplicaLog#trimTo}. A failed log does not affect others: methods for several
 * logs return the failures by partition.
 */
public interface ReplicaStore extends LogStore {

    /** The log of a partition, if this node has it. */
    Optional<ReplicaLog> replica(PartitionId partition);

    /**
     * Like {@link #open}, but {@link #settle}s each log for its claim, and leaves all other logs as they are. With many
     * logs, those that rest with the claim's offsets are settled at their first use.
     */
    Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, LogClaims.Claim> claims, Progress progress)
            throws IOException;

    /**
     * The directories that hold records of the given partitions, including directories in the trash. The argument maps
     * each partition to its topic.
     */
    Map<PartitionId, List<Path>> directories(Map<PartitionId, TopicState> partitions);

    /**
     * The partitions that an earlier process has left a log of, and that this store has not added. Lists all
     * directories.
     */
    Set<PartitionId> leftovers() throws IOException;

    /**
     * Adds the logs of these partitions that the store does not have yet, and applies the topic's configs to all of
     * them. No other method changes the configs of a log, because its caller's topic may be outdated. Fails if a config
     * is unusable.
     */
    Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions);

    /**
     * Decides the fate of a log for a claim, and carries it out; copying is left to the caller. A cut is durable on
     * return, and a new owner after the next flush. Nothing may write the log meanwhile.
     *
     * @throws DamagedLogException if the fate is {@linkplain LogFate#isDamage damage}, or the manifest is unreadable
     */
    LogFate settle(TopicState topic, PartitionId partition, LogClaims.Claim claim) throws IOException;

    /** Decides the fate of a log without a claim, and carries it out. */
    LogFate settle(PartitionId partition, LogClaims.None none) throws IOException;

    /** Closes the files of a failed log, and settles it as it is found on disk. */
    LogFate reopen(TopicState topic, PartitionId partition, LogClaims.Claim claim) throws IOException;

    /** Lets the next flush store that a log is {@link LogOwner.State#COPYING}, because it lacks records. */
    void markIncomplete(PartitionId partition) throws IOException;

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

    /** Sets the rule for when removed logs and truncated log tails may be deleted from disk. */
    void follow(RemovalRule rule);
}
