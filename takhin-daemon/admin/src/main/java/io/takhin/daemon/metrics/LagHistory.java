package io.takhin.daemon.metrics;

import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The lag of consumer groups in each partition for the last hour, at most 3 MB. Thread-safe. */
final class LagHistory {

    /** Maximum number of pairs of consumer group and partition, 3 KB each; further ones are omitted. */
    static final int SERIES_MAX = 1000;

    private static final int POINTS = History.POINTS;

    private final long[] atMs = new long[POINTS];
    private final Map<Consumed, Series> series = new HashMap<>();
    private int added;

    /** A partition, and a consumer group that reads it. */
    record Consumed(String group, String topic, int partition) {}

    private static final class Series {
        private final int[] records = new int[POINTS];
        private int last;

        private Series() {
            Arrays.fill(records, (int) ConsumerGroupLagHistory.UNKNOWN);
        }
    }

    /**
     * Adds a measurement.
     *
     * @param lags unread records, the most important ones first
     */
    synchronized void add(long nowMs, Map<Consumed, Long> lags) {
        int slot = added % POINTS;
        added++;
        atMs[slot] = nowMs;
        series.values().removeIf(old -> old.last <= added - POINTS);
        series.values().forEach(known -> known.records[slot] = (int) ConsumerGroupLagHistory.UNKNOWN);
        var kept = lags.keySet().stream().limit(SERIES_MAX).collect(Collectors.toSet());
        if (Stream.concat(series.keySet().stream(), kept.stream()).distinct().count() > SERIES_MAX) {
            series.keySet().retainAll(kept);
        }
        for (var consumed : kept) {
            var own = series.computeIfAbsent(consumed, _ -> new Series());
            own.records[slot] = (int) Math.min(lags.getOrDefault(consumed, 0L), Integer.MAX_VALUE);
            own.last = added;
        }
    }

    /** The lag of a consumer group after a time, in ms since the epoch. */
    synchronized ConsumerGroupLagHistory.Reply since(String group, long sinceMs) {
        int[] slots = IntStream.range(Math.max(0, added - POINTS), added)
                .map(number -> number % POINTS)
                .filter(slot -> atMs[slot] > sinceMs)
                .toArray();
        var partitions = series.entrySet().stream()
                .filter(entry -> entry.getKey().group.equals(group))
                .map(entry -> new ConsumerGroupLagHistory.Partition(
                        entry.getKey().topic,
                        entry.getKey().partition,
                        boxed(Arrays.stream(slots).mapToLong(slot -> entry.getValue().records[slot]))))
                .sorted(Comparator.comparing(ConsumerGroupLagHistory.Partition::topic)
                        .thenComparingInt(ConsumerGroupLagHistory.Partition::partition))
                .toList();
        return new ConsumerGroupLagHistory.Reply(boxed(Arrays.stream(slots).mapToLong(slot -> atMs[slot])), partitions);
    }

    private static List<Long> boxed(LongStream values) {
        return values.boxed().toList();
    }
}
