package io.takhin.daemon.storage.verify;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.apache.kafka.storage.internals.log.LogFileUtils;

/**
 * The files of one segment, which Kafka names after its base offset.
 *
 * @param directory the partition's directory
 */
public record SegmentFiles(Path directory, long baseOffset) {

    private static final int NAME_DIGITS = 20;

    public Path log() {
        return file(LogFileUtils.LOG_FILE_SUFFIX);
    }

    public Path offsetIndex() {
        return file(LogFileUtils.INDEX_FILE_SUFFIX);
    }

    public Path timeIndex() {
        return file(LogFileUtils.TIME_INDEX_FILE_SUFFIX);
    }

    /** The index of aborted transactions; missing if there are none. */
    Path transactionIndex() {
        return file(LogFileUtils.TXN_INDEX_FILE_SUFFIX);
    }

    /** Kafka's own method creates a NumberFormat each time, which shows in a start with many partitions. */
    private Path file(String suffix) {
        var digits = Long.toString(baseOffset);
        return directory.resolve("0".repeat(NAME_DIGITS - digits.length()) + digits + suffix);
    }

    public long logBytes() throws IOException {
        return Files.size(log());
    }

    /**
     * Whether a closed segment has lost all its records. Compaction can leave an empty one too, but without an entry in
     * its time index.
     */
    public boolean wasEmptied() throws IOException {
        if (Files.notExists(timeIndex()) || (Files.exists(log()) && logBytes() > 0)) {
            return false;
        }
        try (var index = Files.newInputStream(timeIndex())) {
            var timestamp = index.readNBytes(Long.BYTES);
            return !Arrays.equals(timestamp, new byte[timestamp.length]);
        }
    }

    FileChannel openLog() throws IOException {
        return FileChannel.open(log(), StandardOpenOption.READ);
    }
}
