package io.takhin.daemon.kafka.coordinator;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.RecordBatches;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.errors.RecordTooLargeException;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.coordinator.common.runtime.PartitionWriter;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.VerificationGuard;

/**
 * Writes a coordinator's records through the backend. Implements the partition writer of Kafka's coordinator runtime.
 * {@link StateLoader} opens a partition once it knows its end offset.
 */
public final class StateLogs implements PartitionWriter {

    /** From this version on, TxnOffsetCommit adds the consumer group's partition to the transaction (KIP-890). */
    private static final int ADDS_PARTITION_FROM = 5;

    private final RecordBatches backend;
    private final CoordinatorTopic topic;
    private final Duration appendTimeout;
    private final IntConsumer onBroken;
    private final TransactionCheck check;
    private final StateSizes sizes;
    private final SkippedRecords skipped = new SkippedRecords();
    private final Map<TopicPartition, StateLog> logs = new ConcurrentHashMap<>();

    /** The topic configs that Kafka's runtime reads. Replaced when they change. */
    private volatile LogConfig limits;

    /**
     * Creates a writer for a topic's partitions.
     *
     * @param appendTimeout timeout of a transactional append
     * @param onBroken called with a partition whose state must be reloaded; on any thread, must not block
     * @param check called before a transaction's first append to a partition
     * @param sizes counts the state
     */
    public StateLogs(
            RecordBatches backend,
            CoordinatorTopic topic,
            Duration appendTimeout,
            IntConsumer onBroken,
            TransactionCheck check,
            StateSizes sizes) {
        this.backend = backend;
        this.topic = topic;
        this.appendTimeout = appendTimeout;
        this.onBroken = onBroken;
        this.check = check;
        this.sizes = sizes;
        this.limits = limits(topic.batchBytesMax());
    }

    /** Counts the state in the logs. */
    StateSizes sizes() {
        return sizes;
    }

    /** The records that could not be read. */
    public SkippedRecords skipped() {
        return skipped;
    }

    /**
     * Appends tombstones for the records that could not be read, and loads their partitions again. Returns the number
     * of these records.
     */
    public int deleteSkipped() {
        int count = 0;
        for (var name : skipped.partitions()) {
            var log = logs.get(name);
            var keys = skipped.keys(name);
            if (log != null && !keys.isEmpty()) {
                count += keys.size();
                log.delete(keys);
            }
        }
        return count;
    }

    /** The id of a partition; empty if the topic doesn't exist. */
    Optional<PartitionId> partition(TopicPartition name) {
        return topic.partition(name.partition());
    }

    /** Stops writing to a partition. Completes when no append is in flight. */
    CompletableFuture<Void> drain(TopicPartition name) {
        var log = logs.get(name);
        return log == null ? CompletableFuture.completedFuture(null) : log.drained();
    }

    /** Starts writing to a partition whose log ends at {@code endOffset}. */
    void open(TopicPartition name, PartitionId partition, long endOffset) {
        logs.put(
                name,
                new StateLog(
                        name,
                        partition,
                        endOffset,
                        backend,
                        appendTimeout,
                        topic.writeFailures(),
                        () -> onBroken.accept(name.partition())));
    }

    /** Schedules another attempt to load a partition. */
    void loadFailed(TopicPartition name) {
        onBroken.accept(name.partition());
    }

    @Override
    public void registerListener(TopicPartition name, Listener listener) {
        log(name).register(listener);
    }

    @Override
    public void deregisterListener(TopicPartition name, Listener listener) {
        var log = logs.get(name);
        if (log != null) {
            log.deregister(listener);
            sizes.end(name.partition());
            skipped.forget(name);
        }
    }

    @Override
    public LogConfig config(TopicPartition name) {
        int batchBytesMax = topic.batchBytesMax();
        var known = limits;
        if (known.maxMessageSize() != batchBytesMax) {
            known = limits(batchBytesMax);
            limits = known;
        }
        return known;
    }

    private static LogConfig limits(int batchBytesMax) {
        return new LogConfig(Map.of(TopicConfig.MAX_MESSAGE_BYTES_CONFIG, batchBytesMax));
    }

    /**
     * Appends a batch. Rejects one that is too large here, because the runtime reverts its state only if this call
     * throws.
     */
    @Override
    public long append(TopicPartition name, VerificationGuard guard, MemoryRecords records, short transactionVersion) {
        var log = log(name);
        int batchBytesMax = topic.batchBytesMax();
        if (records.sizeInBytes() > batchBytesMax) {
            throw new RecordTooLargeException("a batch of " + records.sizeInBytes() + " bytes for " + name
                    + " is larger than the topic's max.message.bytes, " + batchBytesMax);
        }
        var batch = records.firstBatch();
        if (batch.isTransactional()) {
            var writer = new Writer(batch.producerId(), batch.producerEpoch());
            if (batch.isControlBatch()) {
                check.ended(name, writer, transactionVersion);
            } else {
                check.requireOpen(name, writer);
            }
        }
        long end = log.append(records);
        sizes.count(name.partition(), records);
        skipped.replaced(name, records);
        return end;
    }

    @Override
    public CompletableFuture<VerificationGuard> maybeStartTransactionVerification(
            TopicPartition name, String transactionalId, long producerId, short producerEpoch, int apiVersion) {
        boolean adds = apiVersion >= ADDS_PARTITION_FROM;
        return check.admit(name, transactionalId, new Writer(producerId, producerEpoch), adds)
                .thenApply(_ -> VerificationGuard.SENTINEL);
    }

    @Override
    public CompletableFuture<Void> deleteRecords(TopicPartition name, long beforeOffset) {
        // Only Kafka's share coordinator would prune its topic, and takhin compacts that topic instead.
        return CompletableFuture.failedFuture(
                Errors.POLICY_VIOLATION.exception("records of " + name + " can't be deleted: the topic is compacted"));
    }

    private StateLog log(TopicPartition name) {
        var log = logs.get(name);
        if (log == null) {
            throw new NotLeaderOrFollowerException("the state of " + name + " is not loaded here");
        }
        return log;
    }

    /** Allows transactional writes only while the transaction is open (KIP-890). */
    public interface TransactionCheck {

        /** For a coordinator that never writes transactional records. */
        TransactionCheck NONE = new TransactionCheck() {
            @Override
            public CompletableFuture<Void> admit(TopicPartition name, String id, Writer writer, boolean adds) {
                return CompletableFuture.failedFuture(
                        Errors.INVALID_TXN_STATE.exception(name + " does not support transactions"));
            }

            @Override
            public void requireOpen(TopicPartition name, Writer writer) {
                // Never reached, because admit() always fails.
            }

            @Override
            public void ended(TopicPartition name, Writer writer, short transactionVersion) {
                // Nothing to do, because admit() always fails.
            }
        };

        /**
         * Ensures that a partition belongs to the writer's open transaction. Otherwise fails with Kafka's exception.
         *
         * @param id the transactional id
         * @param adds whether to add the partition if it doesn't belong to the transaction yet
         */
        CompletableFuture<Void> admit(TopicPartition name, String id, Writer writer, boolean adds);

        /** Called directly before an append. Throws Kafka's exception if the transaction has ended since. */
        void requireOpen(TopicPartition name, Writer writer);

        /** Called directly before a marker is appended, with the version of its transaction. */
        void ended(TopicPartition name, Writer writer, short transactionVersion);
    }

    /**
     * The producer of a transaction.
     *
     * @param epoch its producer epoch
     */
    public record Writer(long producerId, short epoch) {}
}
