package io.takhin.cli.check;

import java.time.Duration;

/**
 * The load of {@code check perf}.
 *
 * @param rate records per second
 * @param duration duration without the warm-up
 * @param recordBytes size of each value
 */
record PerfLoad(int rate, Duration duration, int recordBytes, int partitions) {

    private static final Duration WARM_UP_MAX = Duration.ofSeconds(2);

    /** Duration of the warm-up, in which both sides compile their code. */
    Duration warmUp() {
        var part = duration.dividedBy(5);
        return part.compareTo(WARM_UP_MAX) < 0 ? part : WARM_UP_MAX;
    }

    /** Scheduled time of a record, in ns from the start. */
    long dueNs(long number) {
        return (long) ((double) number / rate * 1e9);
    }

    /** The number of records that are due {@code elapsedNs} after the start. */
    long dueBy(long elapsedNs) {
        return Math.min((long) (elapsedNs * (double) rate / 1e9) + 1, total());
    }

    /** Total number of records. */
    long total() {
        return Math.max(1, (long) (warmUp().plus(duration).toNanos() / 1e9 * rate));
    }
}
