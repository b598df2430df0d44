package io.takhin.daemon.kafka.fetch;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.ReadRequest;
import io.takhin.daemon.port.log.ReadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * Reads all partitions of a Fetch once. Reads one after another, because the size of each result limits the next read.
 */
final class ReadPass {

    private final ClusterState state;
    private final RecordBatches records;
    private final ReplicaChoice replicas;
    private final List<RequestedPartition> requested;
    private final FetchLimits limits;
    private final List<FetchedPartition> fetched;
    private final CompletableFuture<List<FetchedPartition>> result = new CompletableFuture<>();
    private long bytes;

    ReadPass(
            ClusterState state,
            RecordBatches records,
            ReplicaChoice replicas,
            List<RequestedPartition> requested,
            FetchLimits limits) {
        this.state = state;
        this.records = records;
        this.replicas = replicas;
        this.requested = requested;
        this.limits = limits;
        this.fetched = new ArrayList<>(requested.size());
    }

    /** Starts to read. The results are in the order of {@code requested}. */
    CompletableFuture<List<FetchedPartition>> start() {
        run();
        return result;
    }

    /**
     * Loops while results are available immediately, otherwise continues in a callback. So the stack depth is bounded.
     */
    private void run() {
        while (fetched.size() < requested.size()) {
            var next = read(requested.get(fetched.size()));
            if (!next.isDone() || next.isCompletedExceptionally()) {
                var _ = next.whenComplete((each, failure) -> {
                    if (failure == null) {
                        add(each);
                        run();
                    } else {
                        result.completeExceptionally(failure);
                    }
                });
                return;
            }
            add(next.join());
        }
        result.complete(fetched);
    }

    private void add(FetchedPartition each) {
        fetched.add(each);
        bytes += each.sizeBytes();
    }

    private CompletableFuture<FetchedPartition> read(RequestedPartition next) {
        var key = next.key();
        var partition = partition(state, key);
        if (partition.isEmpty()) {
            return refused(key, TopicIds.unknown(key.topicId()));
        }
        var problem = replicas.check(partition.get(), next.position().currentLeaderEpoch());
        if (problem != Errors.NONE) {
            return refused(key, problem);
        }
        var preferred = replicas.preferred(partition.get(), next.position().offset());
        if (preferred.isPresent()) {
            return CompletableFuture.completedFuture(redirected(key, preferred.get()));
        }
        return records.read(partition.get(), request(next.position())).thenApply(outcome -> fetched(next, outcome));
    }

    /** The id of the requested partition; empty if it doesn't exist. */
    static Optional<PartitionId> partition(ClusterState state, FetchKey key) {
        return TopicIds.find(state.metadata(), key.topicId(), key.name())
                .filter(topic -> TopicIds.has(topic, key.partition()))
                .map(topic -> topic.partition(key.partition()));
    }

    private ReadRequest request(FetchPosition position) {
        long left = Math.max(1, limits.bytesMax() - bytes);
        int maxBytes = (int) Math.clamp(position.bytesMax(), 1, left);
        return new ReadRequest(position.offset(), maxBytes, bytes == 0, limits.isolation());
    }

    private static CompletableFuture<FetchedPartition> refused(FetchKey key, Errors error) {
        return CompletableFuture.completedFuture(FetchedPartition.refused(key, error));
    }

    private static FetchedPartition redirected(FetchKey key, ReplicaChoice.Preferred preferred) {
        var status = preferred.status();
        return new FetchedPartition(
                key,
                new PartitionData()
                        .setPartitionIndex(key.partition())
                        .setHighWatermark(status.highWatermark())
                        .setLastStableOffset(status.lastStableOffset())
                        .setLogStartOffset(status.startOffset())
                        .setPreferredReadReplica(preferred.node())
                        .setRecords(MemoryRecords.EMPTY));
    }

    private static FetchedPartition fetched(RequestedPartition next, Outcome<ReadResult> outcome) {
        var key = next.key();
        return switch (outcome) {
            case Outcome.Done<ReadResult>(var read) ->
                new FetchedPartition(
                        key, data(key, read), next.position().offset() > read.highWatermark(), read.isOlderSegment());
            case Outcome.Rejected<ReadResult>(var rejection) ->
                FetchedPartition.refused(key, KafkaErrors.of(rejection.reason()));
            case Outcome.Unknown<ReadResult> _ -> FetchedPartition.refused(key, Errors.NOT_LEADER_OR_FOLLOWER);
        };
    }

    private static PartitionData data(FetchKey key, ReadResult read) {
        return new PartitionData()
                .setPartitionIndex(key.partition())
                .setHighWatermark(read.highWatermark())
                .setLastStableOffset(read.lastStableOffset())
                .setLogStartOffset(read.startOffset())
                .setAbortedTransactions(read.aborted().stream()
                        .map(txn -> new AbortedTransaction()
                                .setProducerId(txn.producerId())
                                .setFirstOffset(txn.firstOffset()))
                        .toList())
                .setPreferredReadReplica(FetchResponse.INVALID_PREFERRED_REPLICA_ID)
                .setRecords(new SliceRecords(read.records()));
    }
}
