package io.takhin.daemon.metrics;

import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataImage;
import java.util.ArrayList;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.HdrHistogram.ConcurrentHistogram;

/**
 * All counters of a node. Thread-safe and lock-free. Counting allocates nothing except for a new topic. Concurrent
 * reads may miss requests in progress.
 */
final class Meters {

    /** Further topics share one meter that is never reported, which bounds the memory. */
    private static final int TOPICS_MAX = 20_000;

    private static final long LATENCY_US_MAX = TimeUnit.MINUTES.toMicros(10);

    /** 8 buckets for each power of two: a percentile is at most 1/8 too high, and a reading takes a few KB. */
    private static final int SIGNIFICANT_DIGITS = 1;

    private static final TopicMeter UNUSED = new TopicMeter();

    private final Supplier<MetadataImage> metadata;
    private final Map<TopicId, TopicMeter> topics = new ConcurrentHashMap<>();
    private final TopicMeter others = new TopicMeter();
    private final LongAdder inFlight = new LongAdder();
    private final LongAdder inFlightBytes = new LongAdder();
    private final LongAdder commitUs = new LongAdder();
    private final ConcurrentHistogram commits = new ConcurrentHistogram(LATENCY_US_MAX, SIGNIFICANT_DIGITS);

    /**
     * The sum of the counts of deleted topics. Used only by the thread that calls {@link #prune} and {@link #total}.
     */
    private TopicMeter.Counts deleted = UNUSED.counts();

    Meters(Supplier<MetadataImage> metadata) {
        this.metadata = metadata;
    }

    /** The meter of a topic. Requests for unknown topics share one, so that they use no memory. */
    TopicMeter topic(TopicId id) {
        var meter = topics.get(id);
        if (meter != null) {
            return meter;
        }
        boolean hasOwnMeter =
                topics.size() < TOPICS_MAX && metadata.get().topic(id).isPresent();
        return hasOwnMeter ? topics.computeIfAbsent(id, _ -> new TopicMeter()) : others;
    }

    /** The meter of a topic, only for reading; one with zeros if nothing was counted. */
    TopicMeter find(TopicId id) {
        return topics.getOrDefault(id, UNUSED);
    }

    /** The counters over all topics. */
    TopicMeter.Counts total() {
        return topics.values().stream()
                .map(TopicMeter::counts)
                .reduce(deleted.plus(others.counts()), TopicMeter.Counts::plus);
    }

    void appendStarted(long bytes) {
        inFlight.increment();
        inFlightBytes.add(bytes);
    }

    void appendEnded(long bytes) {
        inFlight.decrement();
        inFlightBytes.add(-bytes);
    }

    void committed(long elapsedNs) {
        long us = Math.min(Math.max(0, elapsedNs / 1000), LATENCY_US_MAX);
        commits.recordValue(us);
        commitUs.add(us);
    }

    /** Removes the meters of deleted topics, whose counts remain in the total. One thread calls it. */
    void prune() {
        topics.forEach((id, meter) -> {
            if (metadata.get().topic(id).isEmpty()) {
                topics.remove(id);
                deleted = deleted.plus(meter.counts());
            }
        });
    }

    NodeMetrics.Appends appends() {
        return new NodeMetrics.Appends(Math.max(0, inFlight.sum()), Math.max(0, inFlightBytes.sum()));
    }

    Latency commit() {
        long sumUs = commitUs.sum();
        var buckets = new ArrayList<Latency.Bucket>();
        long count = 0;
        for (var value : commits.copy().recordedValues()) {
            long added = value.getCountAddedInThisIterationStep();
            count += added;
            buckets.add(new Latency.Bucket(commits.highestEquivalentValue(value.getValueIteratedTo()), added));
        }
        return new Latency(count, sumUs, buckets);
    }
}
