package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.daemon.metrics.TopicMeter.Counts;
import java.util.LinkedHashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

class HistoryTest {

    private static final NodeMetrics.Disk DISK = new NodeMetrics.Disk(5000, 900, 10_000, 100);

    private final History history = new History();

    private static Latency latency(long slow) {
        return new Latency(100 + slow, 0, List.of(new Latency.Bucket(1000, 100), new Latency.Bucket(9000, slow)));
    }

    @Test
    void returnsRatesBetweenReadings() {
        // Given
        history.add(new History.Reading(1000, new Counts(10, 1000, 0, 3), latency(0), DISK));
        history.add(new History.Reading(6000, new Counts(60, 6000, 500, 4), latency(7), DISK));
        history.add(new History.Reading(8000, new Counts(20, 2000, 500, 4), latency(7), DISK));

        // When
        var all = history.since(0, "2");
        var newest = history.since(6000, "2");

        // Then: the counters of a deleted topic are missing in the last reading
        assertEquals("2", all.nodeId());
        assertEquals(List.of(6000L, 8000L), all.atMs());
        assertEquals(List.of(10L, 0L), all.recordsIn());
        assertEquals(List.of(1000L, 0L), all.bytesIn());
        assertEquals(List.of(100L, 0L), all.bytesOut());
        assertEquals(List.of(1L, 0L), all.errors());
        assertEquals(List.of(9000L, 0L), all.commitP99Us());
        assertEquals(List.of(900L, 900L), all.freeBytes());
        assertEquals(List.of(8000L), newest.atMs());
    }

    @Test
    void keepsAnHour() {
        // When
        for (int n = 0; n <= 2 * History.POINTS; n++) {
            history.add(new History.Reading(n * 5000L, new Counts(0, 0, 0, 0), Latency.NONE, DISK));
        }

        // Then
        var times = history.since(0, "1").atMs();
        assertEquals(History.POINTS, times.size());
        assertEquals(2L * History.POINTS * 5000, times.getLast());
    }

    @Test
    void keepsTheLagOfTheFirstPartitionsIfThereAreTooMany() {
        // Given
        var lags = new LagHistory();
        var many = new LinkedHashMap<LagHistory.Consumed, Long>();
        for (int n = 0; n < LagHistory.SERIES_MAX; n++) {
            many.put(new LagHistory.Consumed("forgotten", "orders", n), 5L);
        }
        lags.add(1000, many);

        // When
        var next = new LinkedHashMap<LagHistory.Consumed, Long>();
        next.put(new LagHistory.Consumed("billing", "orders", 0), 7L);
        next.putAll(many);
        lags.add(2000, next);

        // Then
        assertEquals(
                List.of(new ConsumerGroupLagHistory.Partition("orders", 0, List.of(-1L, 7L))),
                lags.since("billing", 0).partitions());
        assertEquals(
                LagHistory.SERIES_MAX - 1,
                lags.since("forgotten", 0).partitions().size());
    }
}
