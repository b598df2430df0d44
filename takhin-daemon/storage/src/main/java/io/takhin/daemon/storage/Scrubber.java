package io.takhin.daemon.storage;

import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Optional;
import org.apache.kafka.common.utils.Time;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Verifies all records again, once a day and slowly, so that damage is found while other replicas are intact, even if
 * nobody reads. Used by one thread at a time.
 */
final class Scrubber {

    private static final Logger LOG = LoggerFactory.getLogger(Scrubber.class);

    private static final long PASS_INTERVAL_NANOS = Duration.ofDays(1).toNanos();

    /** A step counts as reading at least this much, for opening the files. */
    private static final int STEP_BYTES_MIN = 1 << 20;

    private static final int STEP_BYTES_MAX = 4 << 20;

    private final Collection<LogSlot> logs;
    private final Time time;
    private final Deque<LogSlot> remaining = new ArrayDeque<>();
    private long nextPassNanos;

    /** The next offset to verify in the first remaining log, and that log's end offset when its verification began. */
    private long offset;

    private long endOffset = -1;

    /** The number of bytes that the current run may still read. */
    private long leftBytes;

    Scrubber(Collection<LogSlot> logs, Time time) {
        this.logs = logs;
        this.time = time;
        this.nextPassNanos = time.nanoseconds();
    }

    /** Continues the verification for about this many bytes. */
    void run(long bytes) {
        if (remaining.isEmpty() && time.nanoseconds() - nextPassNanos >= 0) {
            logs.stream().filter(log -> log.offsets().endOffset() > 0).forEach(remaining::add);
            nextPassNanos = time.nanoseconds() + (remaining.isEmpty() ? 0 : PASS_INTERVAL_NANOS);
        }
        for (leftBytes = bytes; leftBytes > 0 && !remaining.isEmpty(); leftBytes -= STEP_BYTES_MIN) {
            var slot = remaining.getFirst();
            long stepBytes = Math.min(leftBytes, STEP_BYTES_MAX);
            endOffset = endOffset < 0 ? slot.offsets().endOffset() : endOffset;
            try {
                offset = slot.visit(log -> step(log, stepBytes));
            } catch (IOException e) {
                LOG.atDebug()
                        .setCause(e)
                        .log("A log can't be verified; it was deleted, or its damage has been reported");
                offset = endOffset;
            }

            if (offset >= endOffset) {
                remaining.removeFirst();
                offset = 0;
                endOffset = -1;
            }
        }
    }

    /** Verifies a part of a segment, and returns the offset after it. */
    private long step(Log log, long bytes) throws IOException {
        try {
            return log.read(view -> {
                var segment = segmentAt(view.manifest());
                if (segment.isEmpty()) {
                    return endOffset;
                }
                try (var reader = view.files().reader(segment.get())) {
                    long from = Math.max(offset, view.manifest().startOffset());
                    var verified = reader.verify(from, bytes);
                    leftBytes -=
                            Math.max(0, verified.bytes() - reader.batchAt(from).position() - STEP_BYTES_MIN);
                    return verified.endOffset();
                }
            });
        } catch (SegmentException e) {
            // The damage has been reported; skip the segment.
            return segmentAt(log.manifest()).map(Segment::endOffset).orElse(endOffset);
        }
    }

    private Optional<Segment> segmentAt(Manifest manifest) {
        int index = manifest.indexOf(Math.max(offset, manifest.startOffset()));
        return index < manifest.segments().size()
                ? Optional.of(manifest.segments().get(index))
                : Optional.empty();
    }
}
