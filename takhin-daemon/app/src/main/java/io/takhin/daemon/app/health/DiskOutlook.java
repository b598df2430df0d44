package io.takhin.daemon.app.health;

import io.takhin.common.config.Amounts;
import io.takhin.common.config.Limit;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;

/**
 * Decides from the readings of one disk whether it will soon be full. Has no clock and does no I/O. Not thread-safe.
 */
final class DiskOutlook {

    @Limit(of = "Percentage of a disk in use", value = "health warns, and retention no longer waits for the backup")
    private static final int USED_PERCENT_MAX = 90;

    /** It also warns if the reserve is reached within this time. */
    private static final Duration NOTICE = Duration.ofHours(6);

    /** The growth is measured over at least this time, so that a burst or one deleted segment does not decide. */
    private static final Duration WINDOW_MIN = Duration.ofMinutes(15);

    private static final Duration WINDOW_MAX = Duration.ofHours(1);
    private static final Duration SPACING = Duration.ofMinutes(1);

    private record Reading(long nanos, long freeBytes) {}

    private final long reserveBytes;
    private final Deque<Reading> readings = new ArrayDeque<>();

    DiskOutlook(long reserveBytes) {
        this.reserveBytes = reserveBytes;
    }

    /** Takes a reading at a time of a monotonic clock. Returns the rest of a sentence about the disk if it is low. */
    Optional<String> warning(long nanos, long freeBytes, long totalBytes) {
        readings.removeIf(each -> nanos - each.nanos > WINDOW_MAX.toNanos());
        if (readings.isEmpty() || nanos - readings.getLast().nanos >= SPACING.toNanos()) {
            readings.add(new Reading(nanos, freeBytes));
        }
        var left = timeLeft(nanos, freeBytes);
        boolean low = freeBytes < totalBytes / 100 * (100 - USED_PERCENT_MAX)
                || freeBytes < 2 * reserveBytes
                || left.filter(time -> time.compareTo(NOTICE) < 0).isPresent();
        if (!low) {
            return Optional.empty();
        }
        return Optional.of("has " + Amounts.bytes(freeBytes) + " of " + Amounts.bytes(totalBytes) + " free"
                + left.map(time -> "; at its present growth, records are refused in about "
                                + Amounts.time(time.toMillis()))
                        .orElse(""));
    }

    /** In whole minutes; empty if the disk does not fill, or has not been watched for long enough. */
    private Optional<Duration> timeLeft(long nanos, long freeBytes) {
        var oldest = readings.getFirst();
        var window = Duration.ofNanos(nanos - oldest.nanos);
        long grownBytes = oldest.freeBytes - freeBytes;
        if (window.compareTo(WINDOW_MIN) < 0 || grownBytes <= 0) {
            return Optional.empty();
        }
        double minutes = (double) Math.max(0, freeBytes - reserveBytes) / grownBytes * window.toSeconds() / 60;
        return Optional.of(Duration.ofMinutes(Math.clamp((long) minutes, 1, Integer.MAX_VALUE)));
    }
}
