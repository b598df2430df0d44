package io.takhin.daemon.kafka.probe;

import io.takhin.common.admin.transaction.TransactionList;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.txn.TransactionSettler;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ListTransactionsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.DescribeTransactionsRequest;
import org.apache.kafka.common.requests.DescribeTransactionsResponse;
import org.apache.kafka.common.requests.ListTransactionsRequest;
import org.apache.kafka.common.requests.ListTransactionsResponse;

/**
 * Finds transactions that block read-committed consumers for longer than their timeout allows: those that this node's
 * coordinator has failed to end, and those that are open in a partition that this node leads although no coordinator
 * knows them, so that no timeout ends them (KIP-664). The {@link TransactionSettler} ends the latter, and the check
 * fails only if it can't.
 */
public final class TransactionCheck implements ProbeCheck.Action {

    /** Time for the coordinator to notice the timeout and to write the markers. */
    private static final long GRACE_MS = 5000;

    /** Maximum number of partitions whose open transactions are looked up in one run; the next run continues. */
    private static final int PARTITIONS_MAX = 100;

    private final Partitions backend;
    private final NodeRequests nodes;
    private final CoordinatorTopic topic;
    private final TransactionSettler settler;
    private final Supplier<CompletableFuture<TransactionList.Reply>> coordinated;
    private final InstantSource clock;

    /** The last stable offsets of the partitions that had an open transaction in the previous run. */
    private Map<PartitionId, Long> blocked = Map.of();

    private long scannedNanos = System.nanoTime();

    /** The index of the partition to look up next, among those that stay blocked. */
    private int next;

    /**
     * Creates the check.
     *
     * @param topic the topic of the transaction coordinator
     * @param coordinated the open transactions that this node coordinates, oldest first
     */
    public TransactionCheck(
            Partitions backend,
            NodeRequests nodes,
            CoordinatorTopic topic,
            TransactionSettler settler,
            Supplier<CompletableFuture<TransactionList.Reply>> coordinated,
            InstantSource clock) {
        this.backend = backend;
        this.nodes = nodes;
        this.topic = topic;
        this.settler = settler;
        this.coordinated = coordinated;
        this.clock = clock;
    }

    @Override
    public void run() throws ProbeException, InterruptedException {
        var stuck = stuckPartitions();
        var settling = new LinkedHashMap<String, CompletableFuture<Void>>();
        for (int n = 0; n < Math.min(stuck.size(), PARTITIONS_MAX); n++) {
            // After a failure, the next run begins with the same partition.
            next %= stuck.size();
            settleOrphans(stuck.get(next), settling);
            next++;
        }
        checkCoordinator();
        for (var orphan : settling.entrySet()) {
            ProbeCheck.await(orphan.getKey(), orphan.getValue());
        }
    }

    private void checkCoordinator() throws ProbeException, InterruptedException {
        long nowMs = clock.millis();
        var overdue = ProbeCheck.await("listing the transactions", coordinated.get()).transactions().stream()
                .filter(txn -> nowMs - txn.startedAtMs() > txn.timeoutMs() + GRACE_MS)
                .toList();
        if (!overdue.isEmpty()) {
            var first = overdue.getFirst();
            var partition = first.partitions().stream().findFirst().map(each -> each.topic() + "-" + each.partition());
            throw ProbeException.suspected((overdue.size() == 1 ? "" : overdue.size() + " transactions, first: ")
                    + "transaction \"" + first.id() + "\" is " + first.state() + " beyond its timeout of "
                    + first.timeoutMs() + " ms, since " + Instant.ofEpochMilli(first.startedAtMs())
                    + ", and blocks read-committed consumers of " + partition.orElse("its partitions")
                    + "; it ends when all its partitions accept writes");
        }
    }

    /** The partitions that this node leads whose oldest open transaction is the same as in the previous run. */
    private List<PartitionId> stuckPartitions() {
        var before = blocked;
        var now = new LinkedHashMap<PartitionId, Long>();
        var self = OptionalInt.of(backend.nodeId());
        var image = backend.metadata();
        boolean scans = PartitionScans.mayRepeat(image.partitionCount(), System.nanoTime() - scannedNanos);
        scannedNanos = scans ? System.nanoTime() : scannedNanos;
        // Skip mirrored topics: their transactions are ended at the source.
        var all = image.topics().stream().filter(each -> each.mirror() == null).flatMap(TopicState::partitions);
        var candidates = scans ? all : before.keySet().stream();
        candidates.forEach(id -> Leadership.status(backend, id)
                .filter(status -> status.leader().equals(self) && status.lastStableOffset() < status.highWatermark())
                .ifPresent(status -> now.put(id, status.lastStableOffset())));
        blocked = now;
        return now.keySet().stream()
                .filter(id -> Objects.equals(now.get(id), before.get(id)))
                .toList();
    }

    /**
     * Starts to settle a partition's open transactions if no coordinator knows the oldest one, and adds each to
     * {@code settling} under its description. The settler does not end transactions that are still running.
     */
    private void settleOrphans(PartitionId id, Map<String, CompletableFuture<Void>> settling)
            throws ProbeException, InterruptedException {
        var name = backend.metadata().topic(id.topicId()).map(TopicState::name).orElse("");
        var open = ProbeCheck.done(
                        "listing the producers of " + name + "-" + id.partition(), backend.transactionalProducers(id))
                .stream()
                .filter(producer -> producer.txnStartOffset().isPresent())
                .sorted(Comparator.comparingLong(
                        producer -> producer.txnStartOffset().getAsLong()))
                .toList();
        if (!open.isEmpty() && !isCoordinated(open.getFirst().producerId(), name, id.partition())) {
            for (var producer : open) {
                settling.put(
                        "the transaction of producer " + producer.producerId() + " at offset "
                                + producer.txnStartOffset().getAsLong() + " of " + name + "-" + id.partition()
                                + " is open in no coordinator and blocks read-committed consumers; ending it",
                        settler.settle(name, id, producer.producerId()));
            }
        }
    }

    /**
     * Whether a coordinator has an open transaction of the producer in the partition. A coordinator that can't answer
     * counts as not having the transaction. This is safe, because the settler reads the logs before it ends anything.
     */
    private boolean isCoordinated(long producerId, String name, int partition)
            throws ProbeException, InterruptedException {
        var leaders = topic.state().stream()
                .flatMap(TopicState::partitions)
                .map(id -> Leadership.leader(backend, id))
                .collect(Collectors.toSet());
        for (var leader : leaders) {
            if (leader.isPresent() && isCoordinatedBy(leader.getAsInt(), producerId, name, partition)) {
                return true;
            }
        }
        return false;
    }

    private boolean isCoordinatedBy(int node, long producerId, String name, int partition)
            throws ProbeException, InterruptedException {
        var step = "a request to the transaction coordinator on node " + node;
        var filter = new ListTransactionsRequestData().setProducerIdFilters(List.of(producerId));
        var listed = ((ListTransactionsResponse)
                        ProbeCheck.await(step, nodes.call(node, new ListTransactionsRequest.Builder(filter).build())))
                .data();
        var ids = listed.transactionStates().stream()
                .map(txn -> txn.transactionalId())
                .toList();
        if (listed.errorCode() != Errors.NONE.code() || ids.isEmpty()) {
            return false;
        }
        var request =
                new DescribeTransactionsRequest.Builder(new DescribeTransactionsRequestData().setTransactionalIds(ids));
        var described = (DescribeTransactionsResponse) ProbeCheck.await(step, nodes.call(node, request.build()));
        return described.data().transactionStates().stream()
                .anyMatch(txn -> txn.topics().stream()
                        .anyMatch(each ->
                                each.topic().equals(name) && each.partitions().contains(partition)));
    }
}
