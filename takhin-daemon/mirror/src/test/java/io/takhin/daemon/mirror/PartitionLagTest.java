package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.daemon.core.replica.PartitionState;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class PartitionLagTest {

    private final PartitionLag lag = new PartitionLag();

    private void copy(long sentMs, long highWatermark, long end) {
        lag.copied(lag.answered(lag.progress(PartitionState.EMPTY, sentMs), sentMs, highWatermark, end), 500);
    }

    private List<Object> view(long end, long nowMs) {
        var view = lag.view("orders", 0, end, nowMs);
        return Arrays.asList(view.state(), view.lagRecords(), view.lagMs());
    }

    @Test
    void isCurrentOnlyWhileTheCopyHasReachedARecentEndOfTheSource() {
        // Then
        assertEquals(Arrays.asList(State.UNKNOWN, null, null), view(0, 1000));
        copy(1000, 100, 40);
        assertEquals(List.of(State.CATCHING_UP, 60L, 1500L), view(40, 2000));
        copy(9000, 300, 150);
        assertEquals(List.of(State.CATCHING_UP, 150L, 8000L), view(150, 9000));
        copy(10_000, 300, 300);
        assertEquals(List.of(State.CURRENT, 0L, 0L), view(300, 10_500));
        // A source that has become silent may have more.
        assertEquals(List.of(State.CATCHING_UP, 0L, 8000L), view(300, 18_000));
        lag.failed("timed out", 20_000);
        assertEquals(Arrays.asList(State.FAILING, null, 10_000L), view(300, 20_000));
    }
}
