package io.takhin.daemon.kafka.txn;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.RejectionErrors;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.ActiveProducer;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.PartitionLeader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.Topic;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * Writes transaction markers to partitions that this node leads. Markers for {@code __consumer_offsets} go through the
 * group coordinator, which applies or discards the transaction's offsets.
 *
 * <p>A marker may be requested twice if a response is lost. With epochs that increase at each end (KIP-890), the marker
 * exists if the log knows its epoch; writing it again would end the next transaction. Markers of older clients can't be
 * distinguished, except those of an earlier coordinator: the next one may have completed their transaction, so they are
 * refused.
 */
public final class LocalMarkers implements TxnMarkers {

    private final Partitions backend;
    private final RecordBatches records;
    private final TransactionGate gate;
    private final GroupCoordinator groups;
    /**
     * The marker writes in progress. Markers of one producer for one partition are checked and written one at a time,
     * so that each check sees the previous append.
     */
    private final Map<Key, CompletableFuture<Errors>> inProgress = new ConcurrentHashMap<>();

    /**
     * Creates the marker writer.
     *
     * @param groups handles the markers of consumer offsets
     */
    public LocalMarkers(Partitions backend, RecordBatches records, TransactionGate gate, GroupCoordinator groups) {
        this.backend = backend;
        this.records = records;
        this.gate = gate;
        this.groups = groups;
    }

    @Override
    public CompletableFuture<Errors> write(TopicPartition partition, TxnMarker marker) {
        var found = TopicIds.partition(backend.metadata(), partition.topic(), partition.partition());
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        }
        if (marker.producer().producerId() < 0 || marker.producer().epoch() < 0) {
            return CompletableFuture.completedFuture(Errors.INVALID_REQUEST);
        }
        if (backend.metadata()
                .topic(partition.topic())
                .filter(topic -> topic.mirror() != null)
                .isPresent()) {
            // A mirrored partition needs no marker: a producer can add it to a transaction, but all its records are
            // refused.
            return CompletableFuture.completedFuture(Errors.NONE);
        }
        var result = new CompletableFuture<Errors>();
        var key = new Key(partition, marker.producer());
        var running = inProgress.putIfAbsent(key, result);
        if (running != null) {
            return running.thenCompose(_ -> write(partition, marker));
        }
        // The result must always complete, because later requests wait for it.
        var _ = CompletableFuture.completedFuture(found.get())
                .thenCompose(id -> checkAndAppend(partition, id, marker))
                .exceptionally(TxnErrors::of)
                .thenAccept(error -> {
                    inProgress.remove(key);
                    result.complete(error);
                });
        return result;
    }

    private record Key(TopicPartition partition, Writer producer) {}

    private CompletableFuture<Errors> checkAndAppend(TopicPartition name, PartitionId partition, TxnMarker marker) {
        // Other replicas, and a new leader that still applies earlier entries, may lack markers.
        if (!(backend.leader(partition) instanceof Outcome.Done<PartitionLeader>(var leader)) || !leader.here()) {
            return CompletableFuture.completedFuture(Errors.NOT_LEADER_OR_FOLLOWER);
        }
        return backend.transactionalProducers(partition).thenCompose(known -> {
            if (!(known instanceof Outcome.Done<List<ActiveProducer>>(var producers))) {
                return CompletableFuture.completedFuture(RejectionErrors.of(known));
            }
            return producers.stream()
                    .filter(producer ->
                            producer.producerId() == marker.producer().producerId())
                    .findAny()
                    .flatMap(producer -> refusal(producer, marker))
                    .map(CompletableFuture::completedFuture)
                    .orElseGet(() -> append(name, partition, marker));
        });
    }

    /**
     * Returns the error code for a marker that is not written, or NONE if the marker already exists. Returns empty if
     * the marker must be written.
     */
    private static Optional<Errors> refusal(ActiveProducer known, TxnMarker marker) {
        if (marker.version() >= TransactionVersion.TV_2.featureLevel()
                && known.epoch() >= marker.producer().epoch()) {
            return Optional.of(Errors.NONE);
        }
        return known.coordinatorEpoch() > marker.coordinatorEpoch()
                ? Optional.of(Errors.TRANSACTION_COORDINATOR_FENCED)
                : Optional.empty();
    }

    private CompletableFuture<Errors> append(TopicPartition name, PartitionId partition, TxnMarker marker) {
        return name.topic().equals(Topic.GROUP_METADATA_TOPIC_NAME)
                ? toGroups(name, marker)
                : toLog(name, partition, marker);
    }

    private CompletableFuture<Errors> toGroups(TopicPartition partition, TxnMarker marker) {
        return groups.completeTransaction(
                        partition,
                        marker.producer().producerId(),
                        marker.producer().epoch(),
                        marker.coordinatorEpoch(),
                        marker.result(),
                        marker.version())
                .handle((_, failure) -> failure == null ? Errors.NONE : TxnErrors.of(failure));
    }

    private CompletableFuture<Errors> toLog(TopicPartition name, PartitionId partition, TxnMarker marker) {
        var type = marker.result() == TransactionResult.COMMIT ? ControlRecordType.COMMIT : ControlRecordType.ABORT;
        var batch = MemoryRecords.withEndTransactionMarker(
                System.currentTimeMillis(),
                marker.producer().producerId(),
                marker.producer().epoch(),
                new EndTransactionMarker(type, marker.coordinatorEpoch()));
        gate.ended(name, marker.producer(), marker.version());
        return records.append(partition, AppendRequest.fromCoordinator(batch.buffer()))
                .thenApply(RejectionErrors::of);
    }
}
