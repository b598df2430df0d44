package io.takhin.daemon.port;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.ProducerState;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.OffsetAt;
import io.takhin.daemon.port.log.OffsetQuery;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.PartitionReplicas;
import io.takhin.daemon.port.log.PartitionStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The partitions of the cluster's topics: their leaders, replicas and offsets. {@link RecordBatches} has their records.
 * The contract of {@link Backend} applies.
 */
public interface Partitions extends ClusterState {

    /** Deletes the records before an offset (-1: before the high watermark); returns the new start offset. */
    CompletableFuture<Outcome<Long>> trim(PartitionId partition, long beforeOffset, ChangeOptions options);

    /** Looks up an offset: the first, the last, or by time. */
    CompletableFuture<Outcome<OffsetAt>> offsetAt(PartitionId partition, OffsetQuery query);

    /**
     * The end offset of a leader epoch, which must not be later than the current epoch. Returns the end of the log if
     * no record has this epoch or a later one.
     */
    default CompletableFuture<Outcome<OffsetAt>> endOfEpoch(PartitionId id, int leaderEpoch) {
        // The end of the log is read first. Otherwise it could include records that were appended after the search
        // found nothing.
        return offsetAt(id, new OffsetQuery.Latest(Isolation.READ_UNCOMMITTED))
                .thenCompose(latest -> latest instanceof Outcome.Done<OffsetAt>(var end)
                        ? offsetAt(id, new OffsetQuery.EndOfEpoch(leaderEpoch))
                                .thenApply(outcome -> outcome.map(found ->
                                        found.offset() < 0 ? new OffsetAt(end.offset(), -1, leaderEpoch) : found))
                        : CompletableFuture.completedFuture(latest));
    }

    /** The producers in the partition's log, in no particular order. */
    CompletableFuture<Outcome<List<ActiveProducer>>> producers(PartitionId partition);

    /** Like {@link #producers}, but may omit those without a recent transaction, of which there can be very many. */
    default CompletableFuture<Outcome<List<ActiveProducer>>> transactionalProducers(PartitionId partition) {
        return producers(partition);
    }

    /**
     * The replicated state of a producer in a partition; does not block. Empty if this node has no replica that knows
     * the producer, and on a standalone node.
     */
    default Optional<ProducerState> producer(PartitionId partition, long producerId) {
        return Optional.empty();
    }

    /**
     * The replicated state of a partition; does not block. Empty without a replica on this node, and on a standalone
     * node.
     */
    default Optional<PartitionState> replicatedState(PartitionId partition) {
        return Optional.empty();
    }

    /**
     * Rejects a status whose log starts later than the replicated state, so that a reader does not take missing records
     * for deleted ones. Does not block.
     */
    default Outcome<PartitionStatus> checkStart(PartitionId partition, PartitionStatus status) {
        // A trim changes the replicated state before the log, and the status was read before this lookup, so a
        // concurrent trim can't cause a rejection.
        long start = replicatedState(partition).map(PartitionState::startOffset).orElse(status.startOffset());
        return status.startOffset() <= start
                ? Outcome.done(status)
                : Outcome.reject(
                        Rejection.Reason.NOT_READY,
                        "the replica of " + metadata().nameOf(partition) + " on node "
                                + nodeId() + " starts at offset " + status.startOffset() + " instead of "
                                + start);
    }

    /**
     * The state of a partition on this node; does not block. Offsets are -1 if this node has no replica of it, see
     * {@link #fetchStatus}.
     */
    Outcome<PartitionStatus> status(PartitionId partition);

    /** The state of a partition, from its leader if this node has no replica of it. */
    default CompletableFuture<Outcome<PartitionStatus>> fetchStatus(PartitionId partition) {
        return CompletableFuture.completedFuture(status(partition));
    }

    /**
     * Size of a partition's segments on this node, in bytes; 0 without an open log. Does not block, and is fast enough
     * to be called for all partitions.
     */
    default long sizeBytes(PartitionId partition) {
        return status(partition) instanceof Outcome.Done<PartitionStatus>(var status) ? status.sizeBytes() : 0;
    }

    /**
     * The size of the partitions without a replica on this node, in bytes, by topic name. Completes within a second,
     * omitting partitions whose leaders have not answered.
     */
    default CompletableFuture<Map<String, Long>> sizesElsewhere() {
        return CompletableFuture.completedFuture(Map.of());
    }

    /** Whether this node leads a partition. Does not block, and is fast enough to be called before each read. */
    default Outcome<PartitionLeader> leader(PartitionId partition) {
        return status(partition)
                .map(status ->
                        new PartitionLeader(status.leader().equals(OptionalInt.of(nodeId())), status.leaderEpoch()));
    }

    /**
     * The leader and the replicas of a partition; does not block. Works without a log on this node, so a node that has
     * just learned of a topic can report its leader.
     */
    default Outcome<PartitionReplicas> replicas(PartitionId partition) {
        return status(partition).map(PartitionReplicas::of);
    }

    /**
     * Returns a test for the topics whose partitions all have exactly the leader and replicas of their data groups,
     * because none is offline or being opened. For such topics, one partition represents all partitions of its data
     * group. Does not block.
     */
    default Predicate<TopicState> regularTopics() {
        return _ -> false;
    }

    /** Completes when {@link #replicas} has a leader for every partition, usually immediately, or after one second. */
    default CompletableFuture<Void> elected() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Calls {@code signal} after the high watermark or start offset of a partition has changed, after this node has
     * lost its leadership, and after the partition was deleted. Calls may be merged. They run on a thread of the
     * backend and must not block.
     */
    Subscription onAppend(PartitionId partition, Runnable signal);

    /**
     * Calls {@code listener} with each partition for which {@link #leader} may have changed: after an election, and
     * after this node has opened the partition or its replica went offline or online. Calls run on a thread of the
     * backend and must not block. On a standalone node there are none, because a node leads its partitions from their
     * creation on.
     */
    default Subscription onLeadership(Consumer<PartitionId> listener) {
        return () -> {};
    }
}
