package org.apache.ratis.server.raftlog.segmented;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Purged files of a Raft group's log, which new log files overwrite. Each of the oldest closed files gets a hard link
 * in the directory {@code spare} beside {@code current}. The file is free once that link is its only name.
 *
 * <p>Only the thread that writes the log may call. On a file system without hard links, files are not reused.
 */
@NullMarked
public final class SpareSegments {

    /** Name of the directory for purged files, beside {@code current}. */
    public static final String DIRECTORY = "spare";

    /**
     * About as many as one snapshot purges under full load. With them the log needs no more space than just before a
     * purge.
     */
    static final int KEPT_MAX = 16;

    private static final Logger LOG = LoggerFactory.getLogger(SpareSegments.class);

    private SpareSegments() {}

    /**
     * Renames a free file to {@code file}. The header is written and synced first: otherwise the file's old entries
     * would be read as valid. The new name is durable once the caller has synced the directory.
     *
     * @return false if there is no free file
     */
    static boolean reuse(Path file, SegmentHeader header) {
        try {
            var free = free(directory(file));
            if (free.isEmpty()) {
                return false;
            }
            try (var channel = FileChannel.open(free.get(), StandardOpenOption.WRITE)) {
                DurableFiles.writeFully(channel, header.bytes());
                channel.force(true);
            }
            Files.move(free.get(), file, StandardCopyOption.ATOMIC_MOVE);
            return true;
        } catch (IOException | UnsupportedOperationException e) {
            LOG.atDebug().addKeyValue("file", file).setCause(e).log("Could not reuse a purged log file");
            return false;
        }
    }

    /** Creates hard links for the oldest closed files in the same directory as {@code file}. */
    static void keep(Path file) {
        try {
            var spare = directory(file);
            var closed = names(DurableFiles.directoryOf(file));
            if (closed.isEmpty()) {
                return;
            }
            if (!Files.isDirectory(spare)) {
                Files.createDirectory(spare);
            }
            var kept = names(spare).stream().map(Path::getFileName).collect(Collectors.toSet());
            int room = Math.min(KEPT_MAX, closed.size()) - kept.size();
            for (var old : closed) {
                if (room > 0 && !kept.contains(old.getFileName())) {
                    Files.createLink(spare.resolve(old.getFileName()), old);
                    room--;
                }
            }
        } catch (IOException | UnsupportedOperationException e) {
            LOG.atDebug().addKeyValue("file", file).setCause(e).log("Could not keep old log files for reuse");
        }
    }

    private static Path directory(Path file) throws IOException {
        return DurableFiles.directoryOf(file).resolveSibling(DIRECTORY);
    }

    private static Optional<Path> free(Path spare) throws IOException {
        if (Files.isDirectory(spare)) {
            for (var name : names(spare)) {
                if (Files.getAttribute(name, "unix:nlink").equals(1)) {
                    return Optional.of(name);
                }
            }
        }
        return Optional.empty();
    }

    /** Closed files in a directory, the oldest first. */
    private static List<Path> names(Path directory) throws IOException {
        var pattern = LogSegmentStartEnd.getClosedSegmentPattern();
        try (Stream<Path> files = Files.list(directory)) {
            return files.filter(file ->
                            pattern.matcher(String.valueOf(file.getFileName())).matches())
                    .sorted(Comparator.comparingLong(SpareSegments::start))
                    .toList();
        }
    }

    private static long start(Path file) {
        var name = String.valueOf(file.getFileName());
        return Long.parseLong(name.substring(name.indexOf('_') + 1, name.indexOf('-')));
    }
}
