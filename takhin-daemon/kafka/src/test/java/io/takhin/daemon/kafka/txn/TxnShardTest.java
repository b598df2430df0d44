package io.takhin.daemon.kafka.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.common.runtime.CoordinatorMetadataImage;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.common.runtime.CoordinatorResult;
import org.apache.kafka.coordinator.common.runtime.CoordinatorTimer;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.apache.kafka.timeline.SnapshotRegistry;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TxnShardTest {

    private static final TopicPartition NAME = new TopicPartition("__transaction_state", 0);

    private final ManualTimer timer = new ManualTimer();
    private final Time time = Time.SYSTEM;

    @Test
    void removesUnusedIdsWithinAMinuteOfLoading() {
        // Given
        var settings = TxnSettings.defaults();
        var shard = shard(usual -> usual);
        long unusedSinceMs = time.milliseconds() - settings.idExpiration().toMillis();
        shard.replay(0, -1, (short) -1, TxnRecords.of(txn("unused", unusedSinceMs)));
        shard.replay(1, -1, (short) -1, TxnRecords.of(txn("used", unusedSinceMs + 3_600_000)));

        // When
        shard.onLoaded(CoordinatorMetadataImage.EMPTY);
        var first = Objects.requireNonNull(timer.scheduled.remove("expiry"));
        var records = first.operation.generateRecords().records();

        // Then
        assertTrue(first.delayMs <= Duration.ofMinutes(1).toMillis(), first.delayMs + " ms");
        assertEquals(List.of(TxnRecords.tombstone("unused")), records);
        assertNull(records.getFirst().value());
        assertEquals(
                settings.idExpirationCheckInterval().toMillis(),
                Objects.requireNonNull(timer.scheduled.get("expiry")).delayMs);
    }

    @Test
    void removesUnusedIdsEarlyIfThereAreMany() {
        // Given
        var shard = shard(_ -> Duration.ofMinutes(15));
        shard.replay(0, -1, (short) -1, TxnRecords.of(txn("unused", time.milliseconds() - 900_000)));
        shard.replay(1, -1, (short) -1, TxnRecords.of(txn("used", time.milliseconds() - 600_000)));

        // When
        shard.onLoaded(CoordinatorMetadataImage.EMPTY);
        var check = Objects.requireNonNull(timer.scheduled.get("expiry"));

        // Then
        assertEquals(
                List.of(TxnRecords.tombstone("unused")),
                check.operation.generateRecords().records());
    }

    @Test
    void doesNotCompleteTheNextTransactionOfAClientThatKeepsItsEpoch() {
        // Given
        var shard = shard(usual -> usual);
        var first = decided(1000);
        shard.replay(0, -1, (short) -1, TxnRecords.of(first));
        assertEquals(1, shard.complete(first).records().size());
        var next = decided(2000);
        shard.replay(1, -1, (short) -1, TxnRecords.of(next));

        // When the first is completed again, because the answer was lost
        var repeated = shard.complete(first);

        // Then
        assertEquals(List.of(), repeated.records());
        assertEquals(1, shard.complete(next).records().size());
    }

    @ParameterizedTest
    @CsvSource({
        "500, PREPARE_COMMIT, NONE",
        "1500, PREPARE_ABORT, PRODUCER_FENCED",
        "9000000000000, PREPARE_COMMIT, NONE"
    })
    void abortsATransactionThatWasOpenDuringARecovery(long recoveredMs, TransactionState state, Errors error) {
        // Given
        var shard = shard(usual -> usual);
        var txn = decided(1000);
        shard.replay(0, -1, (short) -1, TxnRecords.of(txn.with(TransactionState.ONGOING, txn.producer(), 1010)));

        // When
        var answer = shard.end(
                        "x",
                        new TxnMachine.Caller(7, (short) 0),
                        TransactionResult.COMMIT,
                        TransactionVersion.TV_2,
                        -1,
                        recoveredMs)
                .response();

        // Then
        assertEquals(error, answer.error());
        assertEquals(state, answer.txn().orElseThrow().state());
    }

    @Test
    void addingAPartitionOfThePreviousTransactionNeedsNoRecord() {
        // Given
        var producer = new Producer();
        producer.add(0);
        producer.add(1);
        producer.add(2);
        producer.commit();

        // When
        int first = producer.add(0);
        int second = producer.add(1);

        // Then
        assertEquals(List.of(1, 0), List.of(first, second));
        assertEquals(Set.of(partition(0), partition(1)), producer.commit());
    }

    @Test
    void everyGrantedPartitionGetsAMarkerAndOthersOnlyAfterAChangeOfTheLeader() {
        long first = Long.getLong("takhin.seed", 1);
        for (long seed = first; seed < first + 300; seed++) {
            var random = new Random(seed);
            var producer = new Producer();
            var granted = new HashSet<TopicPartition>();
            boolean reloaded = false;
            for (int step = 0; step < 200; step++) {
                int action = random.nextInt(12);
                if (action == 0) {
                    producer.reload();
                    reloaded = !granted.isEmpty();
                } else if (action == 1) {
                    var _ = Objects.requireNonNull(timer.scheduled.get("time-outs"))
                            .operation
                            .generateRecords();
                } else if (action < 5 && !granted.isEmpty()) {
                    var marked = action == 2 ? producer.restart() : producer.commit();
                    assertTrue(reloaded ? marked.containsAll(granted) : marked.equals(granted), "seed " + seed);
                    granted.clear();
                    reloaded = false;
                } else {
                    int number = random.nextInt(6);
                    producer.add(number);
                    granted.add(partition(number));
                    assertTrue(producer.stored.partitions().containsAll(granted), "seed " + seed);
                }
            }
        }
    }

    private static TopicPartition partition(int number) {
        return new TopicPartition("t", number);
    }

    /** A producer of KIP-890, and a shard that replays each of its records at once. */
    private final class Producer {
        private Txn stored = txn("x", time.milliseconds());
        private TxnShard shard = shard(usual -> usual);

        Producer() {
            reload();
        }

        void reload() {
            shard = shard(usual -> usual);
            shard.replay(0, -1, (short) -1, TxnRecords.of(stored));
            shard.onLoaded(CoordinatorMetadataImage.EMPTY);
        }

        private TxnMachine.Caller caller() {
            return new TxnMachine.Caller(7, stored.producer().epoch());
        }

        /** Returns the number of records. */
        int add(int number) {
            return replay(shard.add("x", caller(), Set.of(partition(number)), TransactionVersion.TV_2));
        }

        /** Returns the partitions that get a marker. */
        Set<TopicPartition> commit() {
            return complete(shard.end("x", caller(), TransactionResult.COMMIT, TransactionVersion.TV_2, -1, 0));
        }

        /** Aborts as the next instance of an application does. Returns the partitions that get a marker. */
        Set<TopicPartition> restart() {
            return complete(shard.init("x", 60_000, TxnMachine.Caller.NEW, -1, 0));
        }

        private Set<TopicPartition> complete(CoordinatorResult<TxnShard.Answer, CoordinatorRecord> decision) {
            assertEquals(1, replay(decision));
            var decided = stored;
            assertEquals(1, replay(shard.complete(decided)));
            return decided.partitions();
        }

        private int replay(CoordinatorResult<TxnShard.Answer, CoordinatorRecord> result) {
            for (var record : result.records()) {
                shard.replay(0, -1, (short) -1, record);
                stored = TxnRecords.txn(record).orElseThrow();
            }
            return result.records().size();
        }
    }

    private static Txn decided(long startMs) {
        return new Txn(
                "x",
                new Txn.Producer(7, 7, -1, (short) 0, (short) -1),
                60_000,
                TransactionState.PREPARE_COMMIT,
                Set.of(new TopicPartition("t", 0)),
                startMs,
                startMs + 10,
                TransactionVersion.TV_1);
    }

    private TxnShard shard(UnaryOperator<Duration> expiry) {
        var snapshots = new SnapshotRegistry(new LogContext());
        return new TxnShard(NAME, TxnSettings.defaults(), time, timer, snapshots, expiry, (_, _) -> {});
    }

    private static Txn txn(String id, long updatedMs) {
        var producer = new Txn.Producer(7, 7, -1, (short) 0, (short) -1);
        return new Txn(id, producer, 60_000, TransactionState.EMPTY, Set.of(), -1, updatedMs, TransactionVersion.TV_2);
    }

    private record Scheduled(long delayMs, CoordinatorTimer.TimeoutOperation<CoordinatorRecord> operation) {}

    /** Keeps what is scheduled. */
    private static final class ManualTimer implements CoordinatorTimer<CoordinatorRecord> {

        private final Map<String, Scheduled> scheduled = new HashMap<>();

        @Override
        public void schedule(
                String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
            scheduled.put(key, new Scheduled(unit.toMillis(delay), operation));
        }

        @Override
        public void schedule(
                String key,
                long delay,
                TimeUnit unit,
                boolean retry,
                long retryBackoff,
                TimeoutOperation<CoordinatorRecord> operation) {
            schedule(key, delay, unit, retry, operation);
        }

        @Override
        public void scheduleIfAbsent(
                String key, long delay, TimeUnit unit, boolean retry, TimeoutOperation<CoordinatorRecord> operation) {
            scheduled.putIfAbsent(key, new Scheduled(unit.toMillis(delay), operation));
        }

        @Override
        public void cancel(String key) {
            scheduled.remove(key);
        }

        @Override
        public boolean isScheduled(String key) {
            return scheduled.containsKey(key);
        }
    }
}
