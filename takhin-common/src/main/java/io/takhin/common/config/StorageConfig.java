package io.takhin.common.config;

import io.takhin.common.json.Doc;
import java.time.Duration;

/** Section {@code storage}. */
@Doc("Storage of records.")
public record StorageConfig(
        @Setting("always")
        @Doc("When records are synced to disk: always before they are acknowledged, or at an interval; then a power"
                + " loss (but not a crash of the process) can lose the last ones.")
        Flush flush,

        @Setting(value = "1s", min = "1ms", max = "1h") @Doc("The interval for flush: interval.")
        Duration flushInterval,

        @Limit("records and new partitions are refused until more is free; consumer groups and transaction markers"
                + " may use three quarters of it")
        @Setting(value = "256MiB", min = "1MiB")
        @Doc("Free space to keep on the disk; with less, produce requests are refused.")
        DataSize freeSpaceReserve,

        @Setting(value = "1m", min = "1s", max = "1d") @Doc("How often retention checks for segments to delete.")
        Duration retentionCheckInterval,

        @Setting(value = "15s", min = "1s", max = "1d") @Doc("How often compacted topics are checked for work.")
        Duration cleanerInterval,

        @Setting(value = "16MiB", min = "1MiB", max = "1GiB")
        @Doc("Memory for the key table of compaction, 24 bytes per key.")
        DataSize cleanerBuffer,

        @Setting(value = "10MiB", min = "0B", max = "10GiB")
        @Doc("How much of all segments is read and verified each second, once a day; 0B for never. Damage is then found"
                + " before a reader meets it.")
        DataSize scrubRate,

        @Setting(value = "1d", min = "1m", max = "365d") @Doc("How long an idle producer id is remembered.")
        Duration producerIdExpiry,

        @Limit("refused with INVALID_TRANSACTION_TIMEOUT")
        @Setting(value = "15m", min = "1s", max = "7d")
        @Doc("Maximum timeout of a transaction.")
        Duration maxTransactionTimeout) {

    /** When records are synced to disk. */
    public enum Flush {
        /** Before they are acknowledged. */
        ALWAYS,
        /** At an interval. */
        INTERVAL
    }
}
