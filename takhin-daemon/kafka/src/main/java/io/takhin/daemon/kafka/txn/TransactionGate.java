package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.api.Leadership;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.coordinator.StateLogs;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.server.util.FutureUtils;

/**
 * Rejects transactional records for a partition that doesn't belong to their producer's open transaction (KIP-890).
 * Otherwise a delayed batch could open a transaction that never ends, which would block read-committed consumers
 * forever.
 *
 * <p>The coordinator is consulted once for each partition and transaction. Its reply is valid until a marker for the
 * producer is written here or the partition's leader epoch changes. No marker may be written between the check and the
 * append, so both hold a lock for the producer and partition. Thread-safe.
 */
public final class TransactionGate implements StateLogs.TransactionCheck {

    /** Longer than the timeouts of a coordinator, on this node or another. */
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(15);

    private final Partitions backend;
    private final Participation participation;
    private final Map<Key, Check> checks = new ConcurrentHashMap<>();

    /**
     * Creates a gate.
     *
     * @param participation queries the coordinators
     */
    public TransactionGate(Partitions backend, Participation participation) {
        this.backend = backend;
        this.participation = participation;
    }

    /** Sends the verification request to the coordinator of a transactional id, on whichever node that is. */
    @FunctionalInterface
    public interface Participation {
        /**
         * NONE if the partition belongs to the writer's open transaction.
         *
         * @param adds whether to add the partition if it doesn't
         */
        CompletableFuture<Errors> of(TopicPartition partition, String id, Writer writer, boolean adds);
    }

    private record Key(TopicPartition partition, long producerId) {}

    /** An append that waits for the coordinator's answer. */
    private static final class PendingAppend<T> {
        private final Supplier<CompletableFuture<T>> append;
        private final CompletableFuture<T> result = new CompletableFuture<>();

        PendingAppend(Supplier<CompletableFuture<T>> append) {
            this.append = append;
        }

        void start() {
            FutureUtils.chainFuture(append.get(), result);
        }
    }

    /** The coordinator's answer. Its monitor orders the appends of a transaction and the marker that ends it. */
    private static final class Check {
        private final short epoch;
        private final int leaderEpoch;
        /** In order of arrival. Bounded by the limit of in-flight requests. */
        private final List<PendingAppend<?>> waiting = new ArrayList<>();

        private boolean requested;
        private boolean open;
        private boolean ended;

        Check(short epoch, int leaderEpoch) {
            this.epoch = epoch;
            this.leaderEpoch = leaderEpoch;
        }
    }

    /**
     * Starts an append once the partition is known to belong to the writer's transaction. Appends of one writer to one
     * partition start in the order of the calls. If the coordinator rejects it, fails with Kafka's exception without
     * starting the append.
     *
     * @param id the transactional id
     * @param adds whether to add the partition to the transaction if necessary
     */
    public <T> CompletableFuture<T> append(
            TopicPartition partition, String id, Writer writer, boolean adds, Supplier<CompletableFuture<T>> append) {
        var key = new Key(partition, writer.producerId());
        var check = check(key, writer);
        var pending = new PendingAppend<>(append);
        boolean mustAsk;
        synchronized (check) {
            if (check.open && !check.ended) {
                // Calls the backend under the lock, which ensures the order of appends. The backend only queues the
                // request.
                return append.get();
            }
            mustAsk = !check.requested;
            check.requested = true;
            check.waiting.add(pending);
        }
        if (mustAsk) {
            // The check must always complete, because later appends wait for the same answer.
            var _ = CompletableFuture.completedFuture(partition)
                    .thenCompose(_ -> participation.of(partition, id, writer, adds))
                    .completeOnTimeout(
                            Errors.COORDINATOR_NOT_AVAILABLE, ANSWER_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                    .exceptionally(TxnErrors::of)
                    .thenAccept(error -> answered(key, check, error));
        }
        return pending.result;
    }

    @Override
    public CompletableFuture<Void> admit(TopicPartition partition, String id, Writer writer, boolean adds) {
        return append(partition, id, writer, adds, () -> CompletableFuture.completedFuture(null));
    }

    @Override
    public void requireOpen(TopicPartition partition, Writer writer) {
        var check = checks.get(new Key(partition, writer.producerId()));
        boolean open = false;
        if (check != null && check.epoch == writer.epoch()) {
            synchronized (check) {
                open = check.open && !check.ended;
            }
        }
        if (!open) {
            throw Errors.INVALID_TXN_STATE.exception("the transaction has ended before the offsets were written");
        }
    }

    @Override
    public void ended(TopicPartition partition, Writer writer, short transactionVersion) {
        var key = new Key(partition, writer.producerId());
        var check = checks.get(key);
        // With KIP-890, a marker has the epoch of the next transaction, whose first batch may already be waiting here.
        // Refusing that batch would cost the producer its retry backoff.
        if (check != null
                && (transactionVersion < TransactionVersion.TV_2.featureLevel() || check.epoch < writer.epoch())) {
            checks.remove(key, check);
            synchronized (check) {
                check.ended = true;
                check.requested = false;
            }
        }
    }

    private int leaderEpoch(TopicPartition partition) {
        return TopicIds.partition(backend.metadata(), partition.topic(), partition.partition())
                .flatMap(id -> Leadership.status(backend, id))
                .map(PartitionStatus::leaderEpoch)
                .orElse(-1);
    }

    private Check check(Key key, Writer writer) {
        int leaderEpoch = leaderEpoch(key.partition());
        return checks.compute(
                key,
                (_, known) -> known != null && known.epoch == writer.epoch() && known.leaderEpoch == leaderEpoch
                        ? known
                        : new Check(writer.epoch(), leaderEpoch));
    }

    private void answered(Key key, Check check, Errors error) {
        var refused = new ArrayList<PendingAppend<?>>();
        var why = error == Errors.NONE ? Errors.CONCURRENT_TRANSACTIONS : error;
        synchronized (check) {
            if (error == Errors.NONE && !check.ended) {
                check.open = true;
                check.waiting.forEach(PendingAppend::start);
            } else {
                checks.remove(key, check);
                refused.addAll(check.waiting);
                // Threads that still refer to this object will repeat the request.
                check.requested = false;
            }
            check.waiting.clear();
        }
        // The error code that clients expect for appends of a fenced producer.
        var reported = why == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : why;
        refused.forEach(each -> each.result.completeExceptionally(reported.exception()));
    }
}
