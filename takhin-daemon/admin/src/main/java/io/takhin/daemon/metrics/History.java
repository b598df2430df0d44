package io.takhin.daemon.metrics;

import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Throughput, latency and errors of the last hour, about 80 KB. Thread-safe. */
final class History {

    /** The time between two points. */
    static final Duration INTERVAL = Duration.ofSeconds(5);

    /** The number of points in an hour. */
    static final int POINTS = (int) Duration.ofHours(1).dividedBy(INTERVAL);

    private final ArrayDeque<Point> points = new ArrayDeque<>(POINTS);
    private @Nullable Reading last;

    /**
     * The state of the node's counters.
     *
     * @param atMs time of the reading, in ms since the epoch
     * @param total the counters over all topics, since the start
     * @param commit the latency of appends, since the start
     */
    record Reading(long atMs, TopicMeter.Counts total, Latency commit, NodeMetrics.Disk disk) {}

    private record Point(
            long atMs,
            long recordsIn,
            long bytesIn,
            long bytesOut,
            long errors,
            long commitP50Us,
            long commitP99Us,
            long logBytes,
            long freeBytes) {}

    /** Adds a point for the time since the last reading. */
    synchronized void add(Reading now) {
        var before = last;
        last = now;
        if (before == null || now.atMs <= before.atMs) {
            return;
        }
        if (points.size() == POINTS) {
            points.removeFirst();
        }
        var counted = now.total.since(before.total);
        long elapsedMs = now.atMs - before.atMs;
        var commits = now.commit.since(before.commit);
        points.add(new Point(
                now.atMs,
                counted.recordsIn() * 1000 / elapsedMs,
                counted.bytesIn() * 1000 / elapsedMs,
                counted.bytesOut() * 1000 / elapsedMs,
                counted.errors(),
                commits.percentileUs(0.5),
                commits.percentileUs(0.99),
                now.disk.logBytes(),
                now.disk.freeBytes()));
    }

    /** The points after a time, in ms since the epoch. */
    synchronized MetricsHistory.Reply since(long sinceMs, String nodeId) {
        var shown = points.stream().filter(point -> point.atMs > sinceMs).toList();
        return new MetricsHistory.Reply(
                nodeId,
                INTERVAL.toMillis(),
                column(shown, Point::atMs),
                column(shown, Point::recordsIn),
                column(shown, Point::bytesIn),
                column(shown, Point::bytesOut),
                column(shown, Point::errors),
                column(shown, Point::commitP50Us),
                column(shown, Point::commitP99Us),
                column(shown, Point::logBytes),
                column(shown, Point::freeBytes));
    }

    private static List<Long> column(List<Point> points, ToLongFunction<Point> value) {
        return points.stream().mapToLong(value).boxed().toList();
    }
}
