package io.takhin.daemon.storage.config;

import io.takhin.common.record.BatchFormat;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Options of the partition logs.
 *
 * @param directory the directory of all logs, {@code <data>/logs}; owned by one process
 * @param openThreads number of logs opened in parallel at start-up
 * @param checkpointInterval how often recovery points are written; after a crash, everything after them is read again
 * @param cleanerInterval how often compaction runs
 * @param maxTransactionTimeout maximum duration of a transaction
 * @param cleanerBufferBytes memory for the key table of compaction; 24 bytes for each key
 * @param decompressedBytesMax maximum size of one batch after decompression; larger batches are rejected, and a log
 *     that already contains one is compacted only up to it
 * @param scrubBytesPerSecond how fast all segments are verified in the background, 0 for never
 */
public record StorageOptions(
        Path directory,
        int openThreads,
        Duration checkpointInterval,
        Duration cleanerInterval,
        Duration maxTransactionTimeout,
        int cleanerBufferBytes,
        long decompressedBytesMax,
        long scrubBytesPerSecond) {

    /** Kafka's defaults, except for a smaller key table and a recovery point every 30 s. */
    public static StorageOptions in(Path directory) {
        return new StorageOptions(
                directory,
                // After a kill they wait for syncs more than for a core.
                Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 16, 32),
                Duration.ofSeconds(30),
                Duration.ofSeconds(15),
                Duration.ofMinutes(15),
                16 << 20,
                BatchFormat.BYTES_MAX,
                0);
    }
}
