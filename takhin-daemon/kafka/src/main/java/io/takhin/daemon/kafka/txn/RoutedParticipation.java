package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import io.takhin.daemon.port.LeaderReply;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.Partitions;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTopicCollection;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransaction;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData.AddPartitionsToTxnTransactionCollection;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddPartitionsToTxnRequest;
import org.apache.kafka.common.requests.AddPartitionsToTxnResponse;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * Verifies with the coordinator of a transactional id, on whichever node it is, that a partition belongs to the open
 * transaction.
 *
 * @param local the coordinator on this node
 * @param nodes sends requests to the coordinators on other nodes
 */
public record RoutedParticipation(Partitions backend, TxnCoordinator local, NodeRequests nodes)
        implements TransactionGate.Participation {

    @Override
    public CompletableFuture<Errors> of(TopicPartition partition, String id, Writer writer, boolean adds) {
        var shard = local.topic().partitionOf(id);
        if (shard.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        var leader = Leadership.leader(backend, shard.get());
        if (leader.isEmpty()) {
            return CompletableFuture.completedFuture(Errors.COORDINATOR_NOT_AVAILABLE);
        }
        return leader.getAsInt() == backend.nodeId()
                ? queryLocal(partition, id, writer, adds)
                : LeaderReply.unlessReplaced(
                        queryRemote(leader.getAsInt(), partition, id, writer, adds),
                        leader.getAsInt(),
                        () -> Leadership.leader(backend, shard.get()),
                        Errors.COORDINATOR_NOT_AVAILABLE,
                        NodeTime.SYSTEM);
    }

    private CompletableFuture<Errors> queryLocal(TopicPartition partition, String id, Writer writer, boolean adds) {
        var caller = new Caller(writer.producerId(), writer.epoch());
        var answer = adds
                ? local.add(id, caller, Set.of(partition), TransactionVersion.TV_2)
                        .thenApply(TxnShard.Answer::error)
                : local.verify(id, caller, List.of(partition)).thenApply(errors -> errors.get(partition));
        return answer.exceptionally(TxnErrors::of);
    }

    private CompletableFuture<Errors> queryRemote(
            int node, TopicPartition partition, String id, Writer writer, boolean adds) {
        var topic =
                new AddPartitionsToTxnTopic().setName(partition.topic()).setPartitions(List.of(partition.partition()));
        var transaction = new AddPartitionsToTxnTransaction()
                .setTransactionalId(id)
                .setProducerId(writer.producerId())
                .setProducerEpoch(writer.epoch())
                .setVerifyOnly(!adds)
                .setTopics(new AddPartitionsToTxnTopicCollection(List.of(topic).iterator()));
        var request = AddPartitionsToTxnRequest.Builder.forBroker(new AddPartitionsToTxnTransactionCollection(
                        List.of(transaction).iterator()))
                .build();
        return nodes.call(node, request)
                .thenApply(answer -> Optional.ofNullable(
                                ((AddPartitionsToTxnResponse) answer).errors().get(id))
                        .map(errors -> errors.get(partition))
                        .orElse(Errors.UNKNOWN_SERVER_ERROR))
                .exceptionally(_ -> Errors.COORDINATOR_NOT_AVAILABLE);
    }
}
