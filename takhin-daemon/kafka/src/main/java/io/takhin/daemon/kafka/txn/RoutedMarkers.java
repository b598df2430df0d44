package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.port.LeaderReply;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.Partitions;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends each marker to the node that leads its partition. NONE also means that the marker is obsolete: the partition
 * was deleted, or the producer has written to it with a newer epoch, which ended the transaction.
 *
 * @param local writes markers on this node
 * @param remote requests markers from other nodes
 */
public record RoutedMarkers(Partitions backend, TxnMarkers local, Remote remote) implements TxnMarkers {

    private static final Logger LOG = LoggerFactory.getLogger(RoutedMarkers.class);

    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(5);

    /** Requests markers from other nodes. */
    @FunctionalInterface
    public interface Remote {
        /** As {@link TxnMarkers#write}, on the node with this id. */
        CompletableFuture<Errors> write(int node, TopicPartition partition, TxnMarker marker);
    }

    @Override
    public CompletableFuture<Errors> write(TopicPartition partition, TxnMarker marker) {
        var topic = backend.metadata().topic(partition.topic());
        if (topic.isEmpty() || partition.partition() >= topic.get().partitionCount()) {
            return confirmDeleted(partition);
        }
        var id = topic.get().partition(partition.partition());
        var leader = Leadership.leader(backend, id);
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.LEADER_NOT_AVAILABLE);
        }
        var written = leader.getAsInt() == backend.nodeId()
                ? local.write(partition, marker)
                : LeaderReply.unlessReplaced(
                        remote.write(leader.getAsInt(), partition, marker),
                        leader.getAsInt(),
                        () -> Leadership.leader(backend, id),
                        Errors.NOT_LEADER_OR_FOLLOWER,
                        NodeTime.SYSTEM);
        return written.thenApply(error -> ignoreObsolete(error, partition, marker));
    }

    /**
     * Returns NONE if the partition was deleted, otherwise a retriable error. Reads the latest metadata, because this
     * node's copy may be stale, for instance after a start.
     */
    private CompletableFuture<Errors> confirmDeleted(TopicPartition partition) {
        return backend.topic(partition.topic(), METADATA_TIMEOUT).thenApply(current -> switch (current) {
            case Outcome.Done<TopicState>(var topic) ->
                partition.partition() < topic.partitionCount() ? Errors.LEADER_NOT_AVAILABLE : Errors.NONE;
            case Outcome.Rejected<TopicState>(var rejection) ->
                rejection.reason() == Reason.UNKNOWN_TOPIC ? Errors.NONE : Errors.LEADER_NOT_AVAILABLE;
            case Outcome.Unknown<TopicState> _ -> Errors.LEADER_NOT_AVAILABLE;
        });
    }

    private static Errors ignoreObsolete(Errors error, TopicPartition partition, TxnMarker marker) {
        if (error == Errors.INVALID_PRODUCER_EPOCH || error == Errors.PRODUCER_FENCED) {
            LOG.atInfo()
                    .addKeyValue("topic", partition.topic())
                    .addKeyValue("partition", partition.partition())
                    .addKeyValue("producerId", marker.producer().producerId())
                    .addKeyValue("epoch", marker.producer().epoch())
                    .log("Skipped a transaction marker: the producer has written with a newer epoch");
            return Errors.NONE;
        }
        return error;
    }
}
