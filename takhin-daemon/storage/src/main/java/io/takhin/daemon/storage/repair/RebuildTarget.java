package io.takhin.daemon.storage.repair;

import io.takhin.daemon.core.replica.LostOffsets;
import io.takhin.daemon.core.replica.OffsetRange;
import java.util.function.BooleanSupplier;

/**
 * What the rebuild of a log is to produce.
 *
 * @param offsets the offsets to keep
 * @param discarded the offsets whose records are discarded although they are intact
 * @param nowMs the time, in ms since the epoch
 * @param dryRun whether to change no file
 * @param cancelled whether the log was deleted, or its store closed
 */
public record RebuildTarget(
        OffsetRange offsets,
        LostOffsets discarded,
        int segmentBytes,
        long nowMs,
        boolean dryRun,
        BooleanSupplier cancelled) {

    RebuildTarget asDryRun() {
        return new RebuildTarget(offsets, discarded, segmentBytes, nowMs, true, cancelled);
    }
}
