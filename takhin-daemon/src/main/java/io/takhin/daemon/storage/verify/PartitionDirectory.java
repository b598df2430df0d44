package io.takhin.daemon.storage.verify;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.storage.internals.log.LogFileUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The file names in a partition's directory, listed once to save disk access with many partitions.
 *
 * @param names the names of its files
 */
public record PartitionDirectory(Path path, Set<String> names) {

    /** A file that exists from the first compaction on: offsets may be missing. Kafka's loader ignores it. */
    static final String COMPACTED_MARK = "compacted";

    private static final Logger LOG = LoggerFactory.getLogger(PartitionDirectory.class);
    private static final String LEADER_EPOCHS = "leader-epoch-checkpoint";
    private static final Pattern EPOCH_LINE = Pattern.compile("[0-9]{1,10} [0-9]{1,19}");

    /** Lists a directory; empty if it doesn't exist. */
    public static PartitionDirectory list(Path path) throws IOException {
        try (var files = Files.list(path)) {
            return new PartitionDirectory(
                    path,
                    files.map(file -> String.valueOf(file.getFileName())).collect(Collectors.toUnmodifiableSet()));
        } catch (NoSuchFileException e) {
            return new PartitionDirectory(path, Set.of());
        }
    }

    /** Creates {@link #COMPACTED_MARK}, durably. Must be called before offsets are removed. */
    public static void markCompacted(Path directory) throws IOException {
        try {
            Files.createFile(directory.resolve(COMPACTED_MARK));
            DurableFiles.syncDirectory(directory);
        } catch (FileAlreadyExistsException e) {
            LOG.atTrace().addKeyValue("directory", directory).log("Already marked as compacted");
        }
    }

    public boolean has(String name) {
        return names.contains(name);
    }

    /** Whether a compaction was interrupted between its renames. */
    public boolean swapping() {
        return names.stream().anyMatch(name -> name.endsWith(LogFileUtils.SWAP_FILE_SUFFIX));
    }

    /** Whether a segment has an offset index and a time index. */
    public boolean hasIndexes(SegmentFiles segment) {
        return has(String.valueOf(segment.offsetIndex().getFileName()))
                && has(String.valueOf(segment.timeIndex().getFileName()));
    }

    /** The segments, by base offset. */
    public List<SegmentFiles> segments() {
        return names.stream()
                .filter(name -> name.endsWith(LogFileUtils.LOG_FILE_SUFFIX))
                .sorted()
                .map(name -> new SegmentFiles(path, LogFileUtils.offsetFromFileName(name)))
                .toList();
    }

    /**
     * The segments before the last one that have a time index, although their records are neither there nor being
     * deleted by Kafka.
     */
    public List<SegmentFiles> missingSegments() {
        long last =
                segments().stream().mapToLong(SegmentFiles::baseOffset).max().orElse(-1);
        return names.stream()
                .filter(name -> name.endsWith(LogFileUtils.TIME_INDEX_FILE_SUFFIX))
                .map(name -> new SegmentFiles(path, LogFileUtils.offsetFromFileName(name)))
                .filter(segment -> segment.baseOffset() < last
                        && !has(segment.log(), "")
                        && !has(segment.log(), LogFileUtils.DELETED_FILE_SUFFIX)
                        && !has(segment.log(), LogFileUtils.SWAP_FILE_SUFFIX))
                .toList();
    }

    private boolean has(Path file, String suffix) {
        return has(file.getFileName() + suffix);
    }

    /** The constraints on the log's batches. */
    public BatchScanner.Rules rules() throws IOException {
        return new BatchScanner.Rules(
                !has(COMPACTED_MARK),
                has(LEADER_EPOCHS) ? newestEpoch(path.resolve(LEADER_EPOCHS)) : Integer.MAX_VALUE);
    }

    /** Kafka's file has a version, the number of entries, and one line {@code epoch startOffset} for each epoch. */
    private static int newestEpoch(Path file) throws IOException {
        var lines = Files.readAllLines(file, StandardCharsets.ISO_8859_1);
        if (lines.isEmpty()) {
            return Integer.MAX_VALUE;
        }
        // Kafka would fail too, but with an error that does not count as damage.
        if (lines.size() < 2
                || !lines.get(0).equals("0")
                || !lines.get(1).equals(String.valueOf(lines.size() - 2))
                || !lines.stream().skip(2).allMatch(EPOCH_LINE.asMatchPredicate())) {
            throw new CorruptLogException(
                    file, "it is not a list of leader epochs; restore " + file.getParent() + " from a copy");
        }
        return lines.size() == 2
                ? Integer.MAX_VALUE
                : (int) Math.min(
                        Integer.MAX_VALUE, Long.parseLong(lines.getLast().split(" ", 2)[0]));
    }
}
