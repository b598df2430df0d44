package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.storage.segment.Segment;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.jspecify.annotations.Nullable;

/**
 * Opens logs, in the same way after a clean shutdown, a crash or an idle period. The files that the manifest names must
 * exist, and the log must reach the end offset that the caller expects. If so, everything else is discarded. Otherwise
 * everything that a salvage may need is kept. Thread-safe.
 *
 * @param background runs the writeback of segments
 */
public record LogOpener(Time time, Executor background) {

    /** Begins a log without records, and discards any files that it has. */
    public Log create(LogFiles files, Supplier<LogConfig> config) throws IOException {
        var _ = files.remove(0);
        return new Log(files, null, Manifest.EMPTY, config, time, background);
    }

    /**
     * Opens a log. Damaged segments are reported to {@code files}, and do not prevent opening.
     *
     * @param mayBeShort whether the caller copies the missing records before {@code endOffsetMin}
     * @param tail null to discard the batches after the manifest
     * @throws DamagedLogException if the manifest is damaged, or if the log ends before {@code endOffsetMin}
     */
    public Log open(
            LogFiles files, Supplier<LogConfig> config, long endOffsetMin, boolean mayBeShort, @Nullable Tail tail)
            throws IOException {
        var stored = files.manifest().read();
        var named = stored.orElse(Manifest.EMPTY);
        var found = tail == null ? named : tail.follow(files, named, time.milliseconds());
        if (found.endOffset() < endOffsetMin && !mayBeShort) {
            throw new DamagedLogException(
                    stored.isEmpty() && found.endOffset() == 0
                            ? files.manifest().path() + " is missing, but the partition has records before offset "
                                    + endOffsetMin
                            : "the log in " + files.directory() + " ends at offset " + found.endOffset()
                                    + ", but the partition has records before offset " + endOffsetMin);
        }
        var log = new Log(files, stored.orElse(null), found, config, time, background);
        var tooLong = new ArrayList<Segment>();
        for (var segment : found.segments()) {
            try {
                if (files.file(segment.name()).requireSize(segment.sizeBytes()) > segment.sizeBytes()) {
                    tooLong.add(segment);
                }
            } catch (SegmentException e) {
                var _ = files.damaged(e);
            }
        }
        for (var segment : Stream.concat(tooLong.stream(), found.active().stream())
                .distinct()
                .toList()) {
            verifyEnd(log, segment);
        }
        boolean intact = files.damage().isEmpty();
        if (found.endOffset() >= endOffsetMin && (intact || tail != null)) {
            // A damaged log loses only what follows it: appends will reuse those offsets, so it must never be a tail.
            var unnamed = files.list().stream()
                    .filter(name -> intact ? !found.names(name) : name.baseOffset() >= found.endOffset())
                    .toList();
            tooLong.removeIf(files::isDamaged);
            discard(files, unnamed, tooLong, tail != null);
        }
        return log;
    }

    /** Confirms that a file is the right one before it is truncated or appended to. */
    private static void verifyEnd(Log log, Segment segment) throws IOException {
        try {
            var _ = log.read(view -> {
                try (var reader = view.files().reader(segment)) {
                    return reader.block(reader.blockCount() - 1);
                }
            });
        } catch (SegmentException e) {
            // The damage has been reported, and appends begin a new segment.
        }
    }

    /**
     * Removes the segments and trailing bytes that the manifest does not name. Callers must set {@code durably} if a
     * later start could mistake the removed bytes for the log's tail.
     */
    private static void discard(LogFiles files, List<SegmentName> unnamed, List<Segment> tooLong, boolean durably)
            throws IOException {

        if (unnamed.isEmpty() && tooLong.isEmpty()) {
            return;
        }
        // A killed process may have left a manifest whose rename is not synced, and the previous manifest may still
        // name the files that are removed here.
        DurableFiles.syncDirectory(files.directory());
        for (var name : unnamed) {
            if (files.damage().isPresent() && Files.exists(name.log(files.directory()))) {
                files.trash().keep(name.log(files.directory()), "they were not flushed, and follow a damaged log");
            }
            files.truncating(name, 0);
            files.discard(name, 0);
        }
        for (var segment : tooLong) {
            files.truncating(segment.name(), segment.sizeBytes());
            files.file(segment.name()).truncate(segment.sizeBytes(), durably);
        }
        if (durably) {
            DurableFiles.syncDirectory(files.directory());
        }
    }

    /**
     * The stored manifest, if the files have exactly the sizes that it states and there are no other segments.
     * Otherwise empty, and the log must be opened.
     */
    public static Optional<Manifest> settled(LogFiles files) {
        if (!Files.exists(files.directory())) {
            return Optional.of(Manifest.EMPTY);
        }
        try {
            var manifest = files.manifest().read().orElse(Manifest.EMPTY);
            for (var segment : manifest.segments()) {
                if (files.file(segment.name()).requireSize(0) != segment.sizeBytes()) {
                    return Optional.empty();
                }
            }
            return files.list().stream().allMatch(manifest::names) ? Optional.of(manifest) : Optional.empty();
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
