package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.metrics.ConsumerLag;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConsumerLagsTest {

    private static final long START_MS = 1_000_000;

    private final ScriptedBackend backend = new ScriptedBackend("orders", "clicks");
    private final ScriptedConsumerGroups groups = new ScriptedConsumerGroups();
    private long nowMs = START_MS;
    private final ConsumerLags lags = new ConsumerLags(() -> backend, () -> groups, () -> Instant.ofEpochMilli(nowMs));

    private void measureAfter(long elapsedMs) throws InterruptedException {
        nowMs += elapsedMs;
        lags.measure();
    }

    private static ConsumerLag billing(long records, long ageMs) {
        return new ConsumerLag("billing", "orders", records, ageMs);
    }

    @Test
    void measuresAGroupThatReadEverythingAsWithoutLag() throws InterruptedException {
        // Given
        groups.commit("billing", "orders", 0, 100);

        // When
        measureAfter(0);

        // Then
        assertEquals(List.of(billing(0, 0)), lags.view().lags());
    }

    @Test
    void countsAllRecordsOfAnAssignedPartitionWithoutACommit() throws InterruptedException {
        // Given
        backend.answerReads(ScriptedBackend.header(START_MS - 9000), ScriptedBackend.header(START_MS - 9000));
        groups.assign("billing", "orders", 0);

        // When
        measureAfter(0);

        // Then
        assertEquals(List.of(billing(100, 9000)), lags.view().lags());
    }

    @Test
    void countsAPartitionWhoseConsumerExitedBeforeItsFirstCommit() throws InterruptedException {
        // Given
        backend.addPartition("orders");
        backend.answerReads(ScriptedBackend.header(START_MS - 9000), ScriptedBackend.header(START_MS - 9000));
        groups.commit("billing", "orders", 0, 100);

        // When
        measureAfter(0);

        // Then
        assertEquals(List.of(billing(100, 9000)), lags.view().lags());
    }

    @Test
    void countsTheAgeOfUnreadRecordsFromTheTimeTheyWereAppended() throws InterruptedException {
        // Given
        groups.commit("billing", "orders", 0, 100);
        measureAfter(0);
        measureAfter(60_000);
        backend.endAt("orders", 200);
        measureAfter(5000);

        // When
        measureAfter(30_000);
        var before = lags.view().lags();
        groups.commit("billing", "orders", 0, 180);
        measureAfter(0);

        // Then
        assertEquals(List.of(billing(100, 35_000)), before);
        assertEquals(List.of(billing(20, 31_000)), lags.view().lags());
    }

    @Test
    void readsTheTimestampOfARecordFromBeforeTheFirstSampleOnce() throws InterruptedException {
        // Given
        var batch = ScriptedBackend.header(START_MS - 500_000);
        backend.answerReads(batch, batch);
        groups.commit("billing", "orders", 0, 40);

        // When
        measureAfter(0);
        var first = lags.view().lags();
        measureAfter(7000);

        // Then the second reading used the results of the first
        assertEquals(List.of(billing(60, 500_000)), first);
        assertEquals(List.of(billing(60, 507_000)), lags.view().lags());
    }

    @Test
    void keepsTheLagOfAPartitionThatIsUnreachable() throws InterruptedException {
        // Given
        backend.answerReads(ScriptedBackend.header(START_MS), ScriptedBackend.header(START_MS));
        groups.commit("billing", "orders", 0, 40);
        measureAfter(0);

        // When
        backend.lose("orders");
        measureAfter(5000);
        measureAfter(5000);

        // Then
        assertEquals(List.of(billing(60, 10_000)), lags.view().lags());
    }

    @Test
    void countsTheRecordsThatAShareGroupHasNotCompleted() throws InterruptedException {
        // Given: of the 60 records from its start on, 35 are done
        var batch = ScriptedBackend.header(START_MS - 9000);
        backend.answerReads(batch, batch);
        groups.share("billing", "orders", 40, 25);

        // When
        measureAfter(0);
        var first = lags.view().lags();
        groups.share("billing", "orders", 40, 0);
        measureAfter(5000);

        // Then
        assertEquals(List.of(billing(25, 9000)), first);
        assertEquals(List.of(billing(0, 0)), lags.view().lags());
        assertEquals(
                List.of(new ConsumerGroupLagHistory.Partition("orders", 0, List.of(25L, 0L))),
                lags.history().since("billing", 0).partitions());
    }

    @Test
    void remembersTheLagOfEachPartitionForAnHour() throws InterruptedException {
        // Given
        measureAfter(0);
        groups.commit("billing", "orders", 0, 40);
        measureAfter(5000);
        groups.commit("billing", "orders", 0, 70);
        measureAfter(5000);

        // When
        var all = lags.history().since("billing", 0);
        var newest = lags.history().since("billing", START_MS + 5000);
        var other = lags.history().since("shipping", 0);
        for (int n = 0; n < History.POINTS; n++) {
            measureAfter(5000);
        }

        // Then
        assertEquals(List.of(START_MS, START_MS + 5000, START_MS + 10_000), all.atMs());
        assertEquals(
                List.of(new ConsumerGroupLagHistory.Partition("orders", 0, List.of(-1L, 60L, 30L))), all.partitions());
        assertEquals(List.of(new ConsumerGroupLagHistory.Partition("orders", 0, List.of(30L))), newest.partitions());
        assertEquals(List.of(), other.partitions());
        assertEquals(
                List.of(Collections.nCopies(History.POINTS, 30L)),
                lags.history().since("billing", 0).partitions().stream()
                        .map(ConsumerGroupLagHistory.Partition::records)
                        .toList());
    }

    @Test
    void reportsThatACoordinatorDidNotAnswer() throws InterruptedException {
        // Given
        groups.commit("billing", "orders", 0, 100);
        boolean answered = lags.measure();

        // When
        groups.loading = true;
        boolean loading = lags.measure();

        // Then it is asked again soon
        assertEquals(List.of(true, false), List.of(answered, loading));
    }

    @Test
    void leavesOutDeletedTopicsAndForgetsDeletedGroups() throws InterruptedException {
        // Given
        groups.commit("billing", "orders", 0, 100);
        groups.commit("billing", "deleted", 0, 3);
        groups.commit("audit", "clicks", 0, 100);
        measureAfter(0);
        var before = lags.view().lags();

        // When
        groups.remove("audit");
        measureAfter(5000);

        // Then
        assertEquals(List.of(new ConsumerLag("audit", "clicks", 0, 0), billing(0, 0)), before);
        assertEquals(List.of(billing(0, 0)), lags.view().lags());
    }

    @Test
    void showsTheLargestLagsWhereThereAreTooMany() throws InterruptedException {
        // Given
        for (int i = 0; i < ConsumerLags.SHOWN_MAX + 5; i++) {
            groups.commit("reader-" + i, "orders", 0, 100);
        }
        backend.answerReads(ScriptedBackend.header(START_MS));
        groups.commit("slow", "orders", 0, 1);

        // When
        measureAfter(0);

        // Then
        assertEquals(ConsumerLags.SHOWN_MAX, lags.view().lags().size());
        assertEquals(6, lags.view().leftOut());
        assertEquals("slow", lags.view().lags().getLast().group());
    }

    @Test
    void keepsTheAgeOfOldRecordsWhateverIsAppendedLater() {
        // Given
        var times = new OffsetTimes();
        times.sample(0, 0);

        // When
        for (int i = 1; i <= 1000; i++) {
            times.sample(i * 10L, i * 1000L);
        }

        // Then
        assertEquals(0, times.appendedMs(0));
        assertEquals(500, Math.round(times.appendedMs(5000) / 1000.0));
        assertEquals(999, Math.round(times.appendedMs(9990) / 1000.0));
    }
}
