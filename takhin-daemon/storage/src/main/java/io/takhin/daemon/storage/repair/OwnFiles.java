package io.takhin.daemon.storage.repair;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.storage.log.LogFiles;
import io.takhin.daemon.storage.log.Manifest;
import io.takhin.daemon.storage.segment.BatchScanner;
import io.takhin.daemon.storage.segment.SegmentException;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Distinguishes the segment files of a log from those of another one that were put in their place. Their batches have
 * valid CRCs and often the right offsets, so only a manifest shows the difference.
 */
final class OwnFiles {

    /** Beyond every offset of a log. */
    private static final long UNFINISHED_OFFSET = 8_000_000_000_000_000_000L;

    private OwnFiles() {}

    /**
     * The name of an empty file that exists while a rebuild writes segments of a version. Their gaps fit only each
     * other, and without a manifest nothing else shows that they were never committed.
     */
    static SegmentName unfinished(int version) {
        return new SegmentName(UNFINISHED_OFFSET, version);
    }

    /** Fails if this process may not use a file of the log: its records would look lost, and are not. */
    static void requireAccess(LogFiles files) throws IOException {
        requireAccess(Objects.requireNonNull(files.directory().getParent()));
        requireAccess(files.directory());
        if (Files.isDirectory(files.directory())) {
            try (var entries = Files.newDirectoryStream(files.directory())) {
                for (var entry : entries) {
                    requireAccess(entry);
                }
            }
        }
    }

    private static void requireAccess(Path path) throws IOException {
        if (Files.exists(path)
                && !(Files.isReadable(path)
                        && Files.isWritable(path)
                        && (!Files.isDirectory(path) || Files.isExecutable(path)))) {
            throw new IOException("permission denied for " + path + ": let the node's user read and write it");
        }
    }

    /** The segments in the directory that neither the log's manifest nor a misplaced one shows to be foreign. */
    static List<SegmentName> list(LogFiles files, Manifest own) throws IOException {
        var foreign = files.manifest().readForeign();
        var names = new ArrayList<SegmentName>();
        var all = new LinkedHashSet<>(files.list());
        for (var name : all) {
            var file = name.log(files.directory());
            if (!Files.isRegularFile(file)
                    || Files.size(file) == 0
                    || (all.contains(unfinished(name.version())) && !own.names(name))) {
                continue;
            }
            var crc = firstCrc(files, name);
            if (crc.isEmpty()
                    || firstCrc(own, name)
                            .map(crc.get()::equals)
                            .orElseGet(() -> !firstCrc(foreign, name).equals(crc))) {
                names.add(name);
            }
        }
        return names;
    }

    /**
     * An empty manifest in place of one whose segments have been rewritten since. Its boundaries, gaps and transactions
     * are not those of the files.
     */
    static Manifest unlessSuperseded(LogFiles files, Manifest manifest) throws IOException {
        for (var name : list(files, manifest)) {
            if (name.baseOffset() < manifest.endOffset() && !manifest.segments().isEmpty()) {
                var named = manifest.segments()
                        .get(manifest.indexOf(name.baseOffset()))
                        .name();
                if (name.baseOffset() == named.baseOffset()
                        && name.version() > named.version()
                        && !Files.exists(named.log(files.directory()))) {
                    return Manifest.EMPTY;
                }
            }
        }
        return manifest;
    }

    private static Optional<Integer> firstCrc(Manifest manifest, SegmentName name) {
        return manifest.names(name)
                ? Optional.of(manifest.segments()
                        .get(manifest.indexOf(name.baseOffset()))
                        .firstCrc())
                : Optional.empty();
    }

    /** Empty unless the file begins with a valid batch. */
    private static Optional<Integer> firstCrc(LogFiles files, SegmentName name) throws IOException {
        var file = files.file(name);
        try (var scanner = new BatchScanner(file, file.requireSize(0))) {
            var header = scanner.header(0);
            return header.isPresent() && scanner.isValid(0, header.get())
                    ? Optional.of(header.get().getInt(BatchFormat.CRC))
                    : Optional.empty();
        } catch (SegmentException e) {
            return Optional.empty();
        }
    }
}
