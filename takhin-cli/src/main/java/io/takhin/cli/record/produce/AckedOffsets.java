package io.takhin.cli.record.produce;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Partitions and offsets of acknowledged records, for a user at a terminal. Keeps a limited number of ranges and counts
 * the other records. Thread-safe.
 */
final class AckedOffsets {

    private static final int RANGES_MAX = 10;

    /** After this time the user can type again, without the offset of the previous record. */
    private static final Duration ACK_WAIT = Duration.ofSeconds(2);

    private record Range(String topic, int partition, long first, long last) {

        boolean endsBefore(Range next) {
            return topic.equals(next.topic) && partition == next.partition && last + 1 == next.first;
        }

        @Override
        public String toString() {
            return topic + " partition " + partition
                    + (first == last ? " offset " + first : " offsets " + first + " to " + last);
        }
    }

    private final List<Range> ranges = new ArrayList<>();
    private long others;

    /** Adds a batch whose first record has this offset. */
    synchronized void add(PendingBatch batch, long baseOffset) {
        var next = new Range(batch.writer().topic(), batch.partition(), baseOffset, baseOffset + batch.records() - 1);
        for (int i = 0; i < ranges.size(); i++) {
            var range = ranges.get(i);
            if (range.endsBefore(next)) {
                ranges.set(i, new Range(range.topic, range.partition, range.first, next.last));
                return;
            }
        }
        if (ranges.size() < RANGES_MAX) {
            ranges.add(next);
        } else {
            others += batch.records();
        }
    }

    /** Called after the outcome of records was counted. */
    synchronized void changed() {
        notifyAll();
    }

    /** Waits for a limited time until the outcome of every record is known. */
    synchronized void awaitOutcomes(Tally tally) throws InterruptedException {
        long leftNs = ACK_WAIT.toNanos();
        long endNs = System.nanoTime() + leftNs;
        while (tally.pending() > 0 && leftNs > 0) {
            TimeUnit.NANOSECONDS.timedWait(this, leftNs);
            leftNs = endNs - System.nanoTime();
        }
    }

    /** A line for each range since the last call. */
    synchronized List<String> take() {
        var lines = new ArrayList<>(ranges.stream().map(Range::toString).toList());
        if (others > 0) {
            lines.add("and " + others + " more records at other offsets");
        }
        ranges.clear();
        others = 0;
        return lines;
    }
}
