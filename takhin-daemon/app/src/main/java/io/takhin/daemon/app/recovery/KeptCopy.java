package io.takhin.daemon.app.recovery;

import io.takhin.daemon.storage.log.ManifestFile;
import io.takhin.daemon.storage.segment.SegmentName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A directory with segments of a partition.
 *
 * @param topic the topic's name; the trash shortens a long one
 * @param id the topic's id; empty if nothing shows it
 */
record KeptCopy(String topic, String id, int partition, Path directory) {

    private static final Pattern LOG = Pattern.compile("(.+)-(\\d{1,6})");
    private static final Pattern IN_TRASH =
            Pattern.compile("(?:stray|copy|orphan)-(.+)-(\\d{1,6})\\.([\\w-]{22})\\.\\d+");
    private static final Pattern TOPIC = Pattern.compile("(?:stray-|orphan-|deleted-)?([\\w-]{22})(?:\\.\\d+)?");

    /** The copies in a directory of a partition, of a topic, or of all topics. Hidden subdirectories are skipped. */
    static List<KeptCopy> in(Path directory) throws IOException {
        var found = new ArrayList<KeptCopy>();
        if (Files.isDirectory(directory)) {
            search(directory.toRealPath(), 2, found);
        }
        return found;
    }

    private static void search(Path directory, int depth, List<KeptCopy> found) throws IOException {
        List<Path> entries;
        try (var listed = Files.list(directory)) {
            entries = listed.sorted().toList();
        }
        if (entries.stream().anyMatch(entry -> SegmentName.of(entry).isPresent() || entry.endsWith("manifest"))) {
            at(directory).ifPresent(found::add);
            return;
        }
        for (var entry : entries) {
            if (depth > 0
                    && Files.isDirectory(entry)
                    && !name(entry).startsWith(".")
                    && !entry.endsWith("lost+found")) {
                search(entry, depth - 1, found);
            }
        }
    }

    private static Optional<KeptCopy> at(Path directory) throws IOException {
        var trashed = IN_TRASH.matcher(name(directory));
        if (trashed.matches()) {
            return Optional.of(
                    new KeptCopy(trashed.group(1), trashed.group(3), Integer.parseInt(trashed.group(2)), directory));
        }
        var log = LOG.matcher(name(directory));
        if (!log.matches()) {
            return Optional.empty();
        }
        var parent = TOPIC.matcher(name(Objects.requireNonNull(directory.getParent())));
        var id = parent.matches()
                ? parent.group(1)
                : ManifestFile.partitionIn(directory)
                        .map(found -> found.topicId().toString())
                        .orElse("");
        return Optional.of(new KeptCopy(log.group(1), id, Integer.parseInt(log.group(2)), directory));
    }

    private static String name(Path path) {
        return String.valueOf(path.getFileName());
    }

    /** Whether the topic of this copy has the given name or id. */
    boolean isOf(String wanted) {
        return topic.equals(wanted) || id.equals(wanted);
    }
}
