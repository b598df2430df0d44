package io.takhin.daemon.storage.segment;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Names the files of a segment: {@code BASE.log} as in Kafka, or {@code BASE.VERSION.log}. A rewritten segment has a
 * higher version, so that it exists beside the old one until a manifest names it.
 */
public record SegmentName(long baseOffset, int version) {

    private static final Pattern FILE = Pattern.compile("(0[0-8][0-9]{18})(?:\\.([0-9]{1,9}))?\\.(log|blocks|txns)");

    /** The segment that a file belongs to by its name. */
    public static Optional<SegmentName> of(Path file) {
        var match = FILE.matcher(String.valueOf(file.getFileName()));
        return match.matches()
                ? Optional.of(new SegmentName(
                        Long.parseLong(match.group(1)), match.group(2) == null ? 0 : Integer.parseInt(match.group(2))))
                : Optional.empty();
    }

    /** The name of the segment's replacement. */
    public SegmentName next() {
        return new SegmentName(baseOffset, version + 1);
    }

    /** The file of the record batches. */
    public Path log(Path directory) {
        return file(directory, ".log");
    }

    /** The file of {@link Segment#blocks}. */
    public Path blocks(Path directory) {
        return file(directory, ".blocks");
    }

    /** The file of {@link Segment#ended}. */
    public Path transactions(Path directory) {
        return file(directory, ".txns");
    }

    /** Deletes both indexes. */
    public void deleteIndexes(Path directory) throws IOException {
        Files.deleteIfExists(blocks(directory));
        Files.deleteIfExists(transactions(directory));
    }

    private Path file(Path directory, String suffix) {
        var digits = Long.toString(baseOffset);
        return directory.resolve(
                "0".repeat(20 - digits.length()) + digits + (version == 0 ? "" : "." + version) + suffix);
    }
}
