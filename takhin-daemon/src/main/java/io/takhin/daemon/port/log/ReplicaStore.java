package io.takhin.daemon.port.log;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Consumer;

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
     * @param endOffsets the offsets to which the caller reverts the logs afterwards; records from there on may already
     *     be missing on return
     */
    Map<PartitionId, Exception> openAll(
            Collection<TopicState> topics, Map<PartitionId, Long> endOffsets, Progress progress) throws IOException;

    /** Moves away logs on disk whose topic is not one of these. */
    void removeStrays(Collection<TopicId> known) throws IOException;

    /**
     * Adds those of these logs that the store does not have, discarding older files on disk, and applies the topic's
     * configs to all of them.
     */
    Map<PartitionId, Exception> place(TopicState topic, Collection<PartitionId> partitions);

    /** Closes these logs of a topic, which has others on this node, and deletes their records. */
    void remove(TopicState topic, Collection<PartitionId> partitions) throws IOException;

    /** Reopens a failed log from disk, after closing its files. */
    ReplicaLog reopen(TopicState topic, PartitionId partition) throws IOException;

    /**
     * Recovers a log from disk after a failed write. Unlike with {@link #reopen}, the same {@link ReplicaLog}
     * continues, with the same start offset and high watermark, and stays in the store if this fails. It may end with
     * batches of the failed write. Concurrent reads may fail.
     *
     * @throws IOException also if the files lack records that the log had
     */
    default void recover(PartitionId partition) throws IOException {
        // A store without files has nothing to recover.
    }

    /** Provides records of another replica. */
    @FunctionalInterface
    interface Batches {
        /** Complete batches, of which the first one has this base offset. */
        ByteBuffer from(long offset) throws IOException;
    }

    /**
     * Replaces the damaged batches of a failed log, after closing its files. {@link #reopen} opens it again.
     *
     * @param state the offsets that the log is reverted to afterwards
     * @return the number of replaced batches; empty if the bytes of replicas differ, so that the caller has to
     *     {@link #empty} the log and copy all records
     */
    default OptionalInt repair(TopicState topic, PartitionId partition, PartitionState state, Batches source)
            throws IOException {
        return OptionalInt.empty();
    }

    /** Deletes the files of a log that {@link #repair} has closed. */
    default void empty(TopicState topic, PartitionId partition) throws IOException {}

    /** The file that an operator creates to request a {@link #salvage}; empty if the store has no files. */
    default Optional<Path> salvageRequest(TopicState topic, PartitionId partition) {
        return Optional.empty();
    }

    /** Whether the file {@link #salvageRequest} exists. */
    default boolean isSalvageRequested(TopicState topic, PartitionId partition) {
        return false;
    }

    /**
     * Rewrites a failed log with the valid batches that it and other replicas have, after closing its files, and
     * deletes the request. Durable on return; {@link #reopen} opens the log again.
     *
     * @param state the offsets to keep; the log ends earlier if its last records are lost
     * @param others the {@link #validBatches} of the other replicas
     * @return the number of offsets that no replica has a valid batch for
     */
    default long salvage(TopicState topic, PartitionId partition, PartitionState state, List<Batches> others)
            throws IOException {
        // Stores in memory are never damaged.
        return 0;
    }

    /**
     * Reads the first valid batches that end after an offset from the files of a log, which may be damaged and closed:
     * one, and otherwise at most {@code bytesMax} bytes. Empty if there is none. May scan a whole segment.
     */
    default ByteBuffer validBatches(PartitionId partition, long offset, int bytesMax) throws IOException {
        return ByteBuffer.allocate(0);
    }

    /** Handles damage that a read or a background check has found. */
    @FunctionalInterface
    interface DamageHandler {
        /** Returns whether the log is repaired; otherwise an operator has to repair it. Must not block. */
        boolean repairs(PartitionId partition, IOException damage);
    }

    /** Sets the handler of damaged logs. */
    default void onDamage(DamageHandler handler) {
        // Stores in memory are never damaged.
    }

    /** The partitions whose logs are open. All others rest, and are flushed already. */
    Collection<PartitionId> openPartitions();

    /** Flushes the logs of these partitions; ignores those that this node does not have. */
    Map<PartitionId, Exception> flush(Collection<PartitionId> partitions);

    /** Runs a task for each of these partitions, for several at the same time if that is faster. */
    default void forEach(Collection<PartitionId> partitions, Consumer<PartitionId> task) {
        partitions.forEach(task);
    }
}
