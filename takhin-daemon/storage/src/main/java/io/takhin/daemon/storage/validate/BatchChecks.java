package io.takhin.daemon.storage.validate;

import static io.takhin.daemon.core.Rejection.Reason.CORRUPT_BATCH;
import static io.takhin.daemon.core.Rejection.Reason.RECORD_TOO_LARGE;
import static io.takhin.daemon.core.Rejection.Reason.UNSUPPORTED_FORMAT;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.server.record.BrokerCompressionType;
import org.apache.kafka.storage.internals.log.LogConfig;

/**
 * Checks the framing and the decompressed size of batches from a client, before Kafka's validator parses them.
 *
 * @param decompressedBytesMax maximum size of one batch after decompression
 * @param copiedBytesMax the limit where the records are not streamed, but held on the heap
 */
record BatchChecks(long decompressedBytesMax, long copiedBytesMax) {

    private static final int COMPRESSION_MAX = 4;

    /** Kafka validates all records of a compressed batch as objects, and the smallest record has 7 bytes. */
    private static final int RECORD_HEAP_BYTES = 100;

    /**
     * Checks the header of each batch. Kafka would silently drop an incomplete batch at the end, and throw for an
     * unknown compression type.
     */
    Optional<Rejection> problem(ByteBuffer batches, LogConfig config, AppendOrigin origin) {
        int at = batches.position();
        if (at == batches.limit()) {
            return reject(CORRUPT_BATCH, "the request contains no batch");
        }
        while (at < batches.limit()) {
            int left = batches.limit() - at;
            if (left < BatchFormat.RECORDS) {
                return reject(CORRUPT_BATCH, "incomplete batch: " + left + " bytes are less than a batch header");
            }
            int magic = batches.get(at + BatchFormat.MAGIC);
            if (magic != BatchFormat.MAGIC_VALUE) {
                return reject(
                        UNSUPPORTED_FORMAT,
                        "unsupported batch format " + magic + ": expected " + BatchFormat.MAGIC_VALUE);
            }
            long size = BatchFormat.sizeAt(batches, at);
            if (size < BatchFormat.RECORDS || size > left) {
                return reject(CORRUPT_BATCH, "incomplete batch: " + left + " of " + size + " bytes");
            }
            int bytesMax = origin == AppendOrigin.CLIENT
                    ? config.maxMessageSize()
                    : Math.max(config.maxMessageSize(), TopicConfigRules.COORDINATOR_BATCH_BYTES_MIN);
            // The source of a mirror has accepted its batches, maybe with other configs.
            boolean mirrored = origin == AppendOrigin.MIRROR;
            if (size > bytesMax && !mirrored) {
                return tooLarge(size, "max.message.bytes", bytesMax);
            }
            if (size > BatchFormat.BYTES_MAX) {
                return reject(
                        RECORD_TOO_LARGE,
                        "a batch of " + size + " bytes is larger than " + BatchFormat.BYTES_MAX
                                + ", the limit for all topics");
            }
            if (size > config.segmentSize() && !mirrored) {
                return tooLarge(size, "segment.bytes", config.segmentSize());
            }
            long records = batches.getInt(at + BatchFormat.COUNT);
            if (records * RECORD_HEAP_BYTES > copiedBytesMax) {
                return reject(
                        RECORD_TOO_LARGE,
                        "a batch of " + records + " records takes more memory than this node has for one batch, "
                                + copiedBytesMax + " bytes");
            }
            int compression = batches.getShort(at + BatchFormat.ATTRIBUTES) & BatchFormat.COMPRESSION_MASK;
            if (compression > COMPRESSION_MAX) {
                return reject(UNSUPPORTED_FORMAT, "unknown compression type " + compression);
            }
            var tooLarge = decompressedProblem(
                    batches.slice(at, (int) size), CompressionType.forId(compression), config, mirrored);
            if (tooLarge.isPresent()) {
                return tooLarge;
            }
            at += (int) size;
        }
        return Optional.empty();
    }

    private Optional<Rejection> decompressedProblem(
            ByteBuffer batch, CompressionType source, LogConfig config, boolean mirrored) {
        if (DecompressedSize.exceeds(batch, decompressedBytesMax)) {
            return reject(
                    RECORD_TOO_LARGE,
                    "a batch decompresses to more than limits.decompressedBatchBytes, " + decompressedBytesMax
                            + (source == CompressionType.SNAPPY
                                    ? ", or has a Snappy block of more than " + DecompressedSize.SNAPPY_BLOCK_BYTES_MAX
                                    : ""));
        }
        boolean recompressed = !mirrored
                && BrokerCompressionType.targetCompression(config.compression, source)
                                .type()
                        != source;
        return recompressed && (batch.remaining() > copiedBytesMax || DecompressedSize.exceeds(batch, copiedBytesMax))
                ? reject(
                        RECORD_TOO_LARGE,
                        "a batch with more than " + copiedBytesMax
                                + " bytes of records must have the topic's compression.type")
                : Optional.empty();
    }

    private static Optional<Rejection> tooLarge(long size, String config, int bytesMax) {
        return reject(
                RECORD_TOO_LARGE,
                "a batch of " + size + " bytes is larger than the topic's " + config + ", " + bytesMax);
    }

    private static Optional<Rejection> reject(Rejection.Reason reason, String message) {
        return Optional.of(new Rejection(reason, message));
    }
}
