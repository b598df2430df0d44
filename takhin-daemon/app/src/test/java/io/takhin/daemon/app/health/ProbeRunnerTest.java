package io.takhin.daemon.app.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.ProbeCheck;
import io.takhin.daemon.port.ProbeException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ProbeRunnerTest {

    private static final Health.Reason SLOW = Problem.PROBE_FAILED.reason("slow");

    private long nowNanos;
    private boolean ready = true;
    private int runs;
    private ProbeCheck.Action action = () -> {};
    private final ProbeRunner probe = new ProbeRunner(
            () -> new ClusterView("c", 1, OptionalInt.of(1), List.of(), ready, ready ? "" : "no leader of data-0"),
            () -> nowNanos);

    ProbeRunnerTest() {
        probe.use(List.of(new ProbeCheck("write", () -> {
            runs++;
            action.run();
        })));
    }

    private void runFor(int seconds) {
        for (int n = 0; n < seconds; n++) {
            probe.runDue();
            nowNanos += TimeUnit.SECONDS.toNanos(1);
        }
    }

    private static void slow() throws ProbeException {
        throw ProbeException.suspected("slow");
    }

    @Test
    void runsAPassingCheckEveryTenSeconds() {
        runFor(60);

        assertEquals(6, runs);
        assertEquals(List.of(), probe.reasons());
    }

    @Test
    void reportsACertainFailureAtOnceAndItsEndWithinASecond() {
        // Given
        action = () -> {
            throw ProbeException.certain("refused");
        };

        // When
        runFor(1);
        var failing = probe.reasons();
        var results = probe.results();
        action = () -> {};
        runFor(1);

        // Then
        assertEquals(List.of(Problem.PROBE_FAILED.reason("refused")), failing);
        assertEquals(List.of(new NodeMetrics.Check("ready", true), new NodeMetrics.Check("write", false)), results);
        assertEquals(List.of(), probe.reasons());
    }

    @Test
    void reportsASuspectedFailureOnlyWhenItPersists() {
        // Given
        action = ProbeRunnerTest::slow;

        // When
        runFor(14);
        var early = probe.reasons();
        runFor(2);

        // Then
        assertEquals(List.of(), early);
        assertEquals(List.of(SLOW), probe.reasons());
    }

    @Test
    void ignoresOneTimeoutThatSpansAPauseOfTheProcess() {
        action = () -> {
            nowNanos += TimeUnit.MINUTES.toNanos(5);
            slow();
        };

        runFor(1);

        assertEquals(List.of(), probe.reasons());
    }

    @Test
    void reportsACheckThatIsBlocked() {
        // Given
        var seen = new ArrayList<Health.Reason>();
        action = () -> {
            nowNanos += TimeUnit.MINUTES.toNanos(1);
            seen.addAll(probe.reasons());
        };

        // When
        runFor(1);

        // Then
        assertTrue(seen.getFirst().message().contains("write check has been blocked"), seen::toString);
    }

    @Test
    void reportsABlockedCheckWithItsOwnLimitAndCode() {
        // Given
        var seen = new ArrayList<Health.Reason>();
        ProbeCheck.Action hang = () -> {
            nowNanos += TimeUnit.SECONDS.toNanos(3);
            seen.addAll(probe.reasons());
        };
        var blocked = new ProbeCheck.Blocked(Duration.ofSeconds(2), Problem.STORAGE_STALLED);
        probe.use(List.of(new ProbeCheck("disk", Problem.PROBE_FAILED, hang, blocked)));

        // When
        runFor(1);

        // Then
        assertEquals(List.of(Problem.STORAGE_STALLED.reason("the disk check has been blocked for more than 2s")), seen);
    }

    @Test
    void reportsOnlyTheReadinessWhileTheNodeIsNotReady() {
        // Given
        action = ProbeRunnerTest::slow;
        ready = false;

        // When
        runFor(5);
        var duringAnElection = probe.notReady();
        runFor(15);
        var later = probe.notReady();
        ready = true;

        // Then
        assertEquals(Optional.empty(), duringAnElection);
        assertEquals("it is not ready: no leader of data-0", later.orElseThrow().message());
        assertEquals(Optional.empty(), probe.notReady());
        assertEquals(0, runs);
    }
}
