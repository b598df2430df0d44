package io.takhin.daemon.storage.config;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.memory.MemoryBudget;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Options of the partition logs.
 *
 * @param directory the directory of all logs, {@code <data>/logs}; owned by one process
 * @param openThreads number of logs opened in parallel at start-up
 * @param checkpointInterval how often manifests are written; after a crash, a standalone node reads the later records
 *     again
 * @param cleanerInterval how often compaction runs
 * @param cleanerBufferBytes memory for the key table of compaction; 24 bytes for each key
 * @param decompressedBytesMax maximum size of one batch after decompression; larger batches are rejected, and
 *     compaction skips those that a log already has
 * @param scrubBytesPerSecond how fast all segments are verified in the background, 0 for never
 * @param syncedOffsets the file outside of the directory in which a standalone node records how far its logs are
 *     synced; null for other stores
 * @param memory limits the open logs and the batches that are copied on the heap
 */
public record StorageOptions(
        Path directory,
        int openThreads,
        Duration checkpointInterval,
        Duration cleanerInterval,
        int cleanerBufferBytes,
        long decompressedBytesMax,
        long scrubBytesPerSecond,
        @Nullable Path syncedOffsets,
        MemoryBudget memory) {

    /** Kafka's defaults, except for a smaller key table and a manifest every 30 s. */
    public static StorageOptions in(Path directory) {
        return new StorageOptions(
                directory,
                // After a kill, the threads that open logs wait for syncs more than for the CPU.
                Math.clamp(2L * Runtime.getRuntime().availableProcessors(), 16, 32),
                Duration.ofSeconds(30),
                Duration.ofSeconds(15),
                16 << 20,
                BatchFormat.BYTES_MAX,
                0,
                null,
                MemoryBudget.ofProcess(false));
    }

    /** A copy for a standalone node. */
    public StorageOptions standalone(Path newSyncedOffsets) {
        return new StorageOptions(
                directory,
                openThreads,
                checkpointInterval,
                cleanerInterval,
                cleanerBufferBytes,
                decompressedBytesMax,
                scrubBytesPerSecond,
                newSyncedOffsets,
                memory);
    }
}
