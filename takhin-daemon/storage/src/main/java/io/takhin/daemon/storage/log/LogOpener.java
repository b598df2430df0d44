package io.takhin.daemon.storage.log;

import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.core.replica.LogOwner;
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

/**
 * Opens logs, in the same way after a clean shutdown, a crash or an idle period. If the files that the manifest names
 * exist, and the log reaches the end offset that the caller expects, everything else is discarded. Otherwise everything
 * that a salvage may need is kept. Thread-safe.
 *
 * @param background runs the writeback of segments
 */
public record LogOpener(Time time, Executor background) {

    /** Begins a log without records, in a directory that must not exist. */
    public Log create(LogFiles files, Supplier<LogConfig> config, LogOwner owner) {
        return new Log(files, null, Manifest.emptyAt(0, owner), config, time, background);
    }

    /**
     * Opens a log. Damaged segments are reported to {@code files}, and do not prevent opening.
     *
     * @param stored the manifest on disk, if there is one
     * @param found the log: that manifest, and on a standalone node its {@link Tail}
     * @param hasTail whether batches after the manifest count, so that those that are discarded must never return
     */
    public Log open(
            LogFiles files,
            Supplier<LogConfig> config,
            Optional<Manifest> stored,
            Manifest found,
            long endOffsetMin,
            boolean hasTail)
            throws IOException {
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
        if (found.endOffset() >= endOffsetMin && (intact || hasTail)) {
            // A damaged log loses only what follows it: appends will reuse those offsets, so it must never be a tail.
            var unnamed = files.list().stream()
                    .filter(name -> intact ? !found.names(name) : name.baseOffset() >= found.endOffset())
                    .toList();
            tooLong.removeIf(files::isDamaged);
            discard(files, unnamed, tooLong, hasTail);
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
     * The stored manifest, if it is readable and all its segments exist. A power loss can bring back a part of a log
     * that was being deleted.
     */
    public static Optional<Manifest> complete(LogFiles files) throws IOException {
        try {
            var manifest = files.manifest().read();
            for (var segment : manifest.orElse(Manifest.EMPTY).segments()) {
                var _ = files.file(segment.name()).requireSize(segment.sizeBytes());
            }
            return manifest;
        } catch (DamagedLogException e) {
            return Optional.empty();
        }
    }

    /**
     * The stored manifest, if the files have exactly the sizes that it states and there are no other segments.
     * Otherwise empty, and the log must be opened.
     */
    public static Optional<Manifest> exact(LogFiles files) {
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
