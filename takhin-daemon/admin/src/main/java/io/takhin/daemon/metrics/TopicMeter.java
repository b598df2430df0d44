package io.takhin.daemon.metrics;

import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.concurrent.atomic.LongAdder;

/** The counters of one topic. Thread-safe; counting allocates nothing. */
final class TopicMeter {

    private final LongAdder appends = new LongAdder();
    private final LongAdder appendErrors = new LongAdder();
    private final LongAdder recordsIn = new LongAdder();
    private final LongAdder bytesIn = new LongAdder();
    private final LongAdder reads = new LongAdder();
    private final LongAdder readErrors = new LongAdder();
    private final LongAdder bytesOut = new LongAdder();
    private final LongAdder schemaViolations = new LongAdder();

    void violated(int records) {
        schemaViolations.add(records);
    }

    void appended(long records, long bytes) {
        appends.increment();
        recordsIn.add(records);
        bytesIn.add(bytes);
    }

    void appendFailed() {
        appends.increment();
        appendErrors.increment();
    }

    void read(long bytes) {
        reads.increment();
        bytesOut.add(bytes);
    }

    void readFailed() {
        reads.increment();
        readErrors.increment();
    }

    /** Returns the topic's metrics: these counters, with the given leader count and sizes. */
    TopicMetrics read(TopicState topic, int leads, long sizeBytes, long ledBytes) {
        return new TopicMetrics(
                topic.name(),
                topic.partitionCount(),
                leads,
                sizeBytes,
                appends.sum(),
                appendErrors.sum(),
                recordsIn.sum(),
                bytesIn.sum(),
                reads.sum(),
                readErrors.sum(),
                bytesOut.sum(),
                ledBytes,
                schemaViolations.sum());
    }

    /**
     * Counters since the start, of one topic or of several.
     *
     * @param errors appends and reads that failed or were refused
     */
    record Counts(long recordsIn, long bytesIn, long bytesOut, long errors) {

        Counts plus(Counts other) {
            return new Counts(
                    recordsIn + other.recordsIn,
                    bytesIn + other.bytesIn,
                    bytesOut + other.bytesOut,
                    errors + other.errors);
        }

        /** What was counted since an earlier reading, at least 0. */
        Counts since(Counts earlier) {
            return new Counts(
                    Math.max(0, recordsIn - earlier.recordsIn),
                    Math.max(0, bytesIn - earlier.bytesIn),
                    Math.max(0, bytesOut - earlier.bytesOut),
                    Math.max(0, errors - earlier.errors));
        }
    }

    Counts counts() {
        return new Counts(recordsIn.sum(), bytesIn.sum(), bytesOut.sum(), appendErrors.sum() + readErrors.sum());
    }

    /** Bytes appended and read. */
    long bytes() {
        return bytesIn.sum() + bytesOut.sum();
    }
}
