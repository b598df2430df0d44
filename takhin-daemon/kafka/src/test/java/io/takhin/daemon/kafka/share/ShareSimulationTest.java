package io.takhin.daemon.kafka.share;

import static io.takhin.daemon.kafka.share.ShareSimulation.LOCKS_MAX;
import static org.apache.kafka.clients.consumer.AcknowledgeType.ACCEPT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.REJECT;
import static org.apache.kafka.clients.consumer.AcknowledgeType.RELEASE;
import static org.apache.kafka.clients.consumer.internals.ShareAcquireMode.BATCH_OPTIMIZED;
import static org.apache.kafka.clients.consumer.internals.ShareAcquireMode.RECORD_LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.kafka.share.ShareSimulation.Member;
import io.takhin.testing.Seeds;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A share partition never stops before the end of its log. The runs depend only on their seeds: {@code -Dtakhin.seed=7}
 * repeats one, and {@code -Dtakhin.seeds=5000} runs more.
 */
class ShareSimulationTest {

    private static final int MUCH = 1 << 30;
    private static final int PRODUCERS = 2;

    @AutoClose
    private final ShareSimulation share = new ShareSimulation(new Random(0), true, MUCH);

    /** These two get one batch at a time. */
    private final Member slow = share.member(BATCH_OPTIMIZED, 1, 1);

    private final Member fast = share.member(BATCH_OPTIMIZED, 1, 1);

    @Test
    void continuesAfterALeaderChangeWhileOneRecordKeepsAllLocksTaken() {
        // Given
        share.log.append(1);
        assertEquals(List.of(0L), slow.take());
        accept(2 * LOCKS_MAX);

        // When
        share.changeLeader();
        share.log.append(1);

        // Then
        share.drain(fast);
    }

    @Test
    void continuesAfterALeaderChangeWithAGapThatCompactionHasLeft() {
        // Given
        share.log.append(1);
        assertEquals(List.of(0L), slow.take());
        accept(5);
        share.log.append(5);
        share.log.append(1);
        share.log.compact(6, 7);
        fast.take();
        accept(5);

        // When
        share.changeLeader();
        share.log.append(1);

        // Then
        share.drain(fast);
    }

    @Test
    void skipsReleasedRecordsThatWereCompactedWhileAllLocksAreTaken() {
        // Given
        share.log.append(1);
        share.log.append(2 * LOCKS_MAX);
        share.log.append(1);
        assertEquals(List.of(0L), slow.take());
        fast.take();
        fast.acknowledge(_ -> RELEASE);
        share.settle();

        // When
        share.log.compact(1, 2);

        // Then
        assertEquals(List.of(), fast.take());
        share.drain(fast);
    }

    @Test
    void doesNotWaitForTheLocksOfRecordsThatWereDeleted() {
        // Given
        Stream.of(1, 1, 2 * LOCKS_MAX, 1).forEach(share.log::append);
        assertEquals(List.of(0L), slow.take());

        // When
        share.log.trim(2);
        fast.take();

        // Then
        share.drain(fast);
    }

    /** Appends a batch, and lets a member accept what it gets. */
    private void accept(int count) {
        share.log.append(count);
        fast.take();
        fast.acknowledge(_ -> ACCEPT);
        share.settle();
    }

    @Test
    @Timeout(value = 2, unit = TimeUnit.HOURS)
    void deliversEachRecordUntilItIsDoneInRandomHistories() {
        Seeds.byDefault(0, 60).forEach(ShareSimulationTest::run);
    }

    /**
     * A trim within a batch whose release is pending; compaction of records in flight without free memory; a trim to an
     * offset that compaction has removed.
     */
    @ParameterizedTest
    @ValueSource(longs = {1299, 1984, 2608})
    void deliversEachRecordInRareHistories(long seed) {
        run(seed);
    }

    private static void run(long seed) {
        run(new Random(seed * 0x9E3779B97F4A7C15L));
    }

    private static void run(Random random) {
        try (var share = new ShareSimulation(random, random.nextBoolean(), oneOf(random, 30_000, MUCH, MUCH))) {
            var members = Stream.generate(() -> share.member(
                            random.nextBoolean() ? RECORD_LIMIT : BATCH_OPTIMIZED,
                            oneOf(random, 1, 7, 50, 500),
                            oneOf(random, 1, 300, MUCH)))
                    .limit(3)
                    .toList();
            int batchMax = oneOf(random, 1, 5, 40, 150);
            for (int steps = random.nextInt(20, 250); steps > 0; steps--) {
                if (random.nextInt(5) == 0) {
                    changeLog(share, 1 + random.nextInt(batchMax), random);
                } else {
                    act(share, members.get(random.nextInt(members.size())), random);
                }
            }
            for (int producer = 0; producer < PRODUCERS; producer++) {
                share.log.endTransaction(producer, random.nextBoolean());
            }
            share.log.append(1);
            share.drain(members.getFirst());
        }
    }

    private static void changeLog(ShareSimulation share, int count, Random random) {
        var log = share.log;
        int choice = random.nextInt(100);
        if (choice < 40) {
            log.append(count);
        } else if (choice < 70) {
            log.append(count, random.nextInt(PRODUCERS));
        } else if (choice < 90) {
            log.endTransaction(random.nextInt(PRODUCERS), random.nextBoolean());
        } else {
            long offset = random.nextLong(log.start(), log.lastStable() + 1);
            if (choice < 93) {
                log.trim(offset);
            } else {
                log.compact(offset, offset + 3L * count);
            }
        }
    }

    private static void act(ShareSimulation share, Member member, Random random) {
        int choice = random.nextInt(100);
        if (choice < 32) {
            member.fetch();
        } else if (choice < 74) {
            share.step();
        } else if (choice < 90) {
            int releasedPercent = oneOf(random, 0, 0, 10, 100);
            var other = random.nextInt(10) == 0 ? REJECT : ACCEPT;
            member.acknowledge(_ -> random.nextInt(100) < releasedPercent ? RELEASE : other);
        } else if (choice < 93) {
            share.tick();
        } else if (choice < 96) {
            share.changeLeader();
        } else if (choice < 97) {
            share.expireLocks();
        } else {
            member.reconnect();
        }
    }

    private static int oneOf(Random random, int... values) {
        return values[random.nextInt(values.length)];
    }
}
