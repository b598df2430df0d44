package io.takhin.common.config;

import io.takhin.common.json.Doc;

/** Section {@code limits}. */
@Doc("Limits for load. Requests over a limit are refused with \"overloaded\" and can be retried safely.")
public record LimitsConfig(
        @Limit("refused as overloaded")
        @Setting(value = "64", min = "1", max = "10000")
        @Doc("Maximum number of consume streams of the admin RPC, each with a buffer of 1 MiB, and of concurrent"
                + " requests record.read.")
        int consumeStreams,

        @Limit("refused with MESSAGE_TOO_LARGE")
        @Setting(value = "65MiB", min = "1MiB", max = "1GiB")
        @Doc("Maximum size of the records of one batch after decompression, and at most a fifth of the heap. Larger"
                + " batches are refused as too large. Segments that already have one are not compacted.")
        DataSize decompressedBatchBytes) {}
