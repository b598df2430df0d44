package io.takhin.common.record;

import io.takhin.common.config.Limit;
import io.takhin.common.file.Checksums;
import java.nio.ByteBuffer;

/**
 * The header of a record batch of Kafka's format 2 (KIP-98), big-endian: positions of its fields, and bits of its
 * attributes.
 *
 * <pre>
 *  0 base offset i64      8 length i32, of all that follows    12 leader epoch i32   16 magic i8, 2
 * 17 CRC-32C u32         21 attributes i16                     23 last offset delta i32
 * 27 base timestamp i64  35 max timestamp i64                  43 producer id i64
 * 51 producer epoch i16  53 base sequence i32                  57 record count i32   61 records
 * </pre>
 *
 * <p>The CRC covers everything from the attributes on: a log sets base offset and leader epoch without computing it
 * again.
 */
public final class BatchFormat {

    /** Position of the length. */
    public static final int LENGTH = 8;

    /** Position of the leader epoch. */
    public static final int LEADER_EPOCH = 12;

    /** Position of the format's version. */
    public static final int MAGIC = 16;

    /** Position of the checksum. */
    public static final int CRC = 17;

    /** Position of the attributes; the checksum covers everything from here on. */
    public static final int ATTRIBUTES = 21;

    /** Position of the last record's offset, relative to the base offset. */
    public static final int LAST_OFFSET_DELTA = 23;

    /** Position of the first record's timestamp. */
    public static final int BASE_TIMESTAMP = 27;

    /** Position of the largest timestamp. */
    public static final int MAX_TIMESTAMP = 35;

    /** Position of the producer id, -1 for none. */
    public static final int PRODUCER_ID = 43;

    /** Position of the producer epoch. */
    public static final int PRODUCER_EPOCH = 51;

    /** Position of the first record's sequence number, -1 for none. */
    public static final int BASE_SEQUENCE = 53;

    /** Position of the number of records. */
    public static final int COUNT = 57;

    /** Position of the records, compressed or not: the size of the header. */
    public static final int RECORDS = 61;

    /** Number of bytes before the part that the length counts. */
    public static final int PREFIX = 12;

    /** The version of this format. */
    public static final byte MAGIC_VALUE = 2;

    /** Attribute bits of the compression type. */
    public static final int COMPRESSION_MASK = 0x07;

    /** Attribute bit of batches whose timestamps were set by the log. */
    public static final int LOG_APPEND_TIME = 0x08;

    /** Attribute bit of batches in a transaction. */
    public static final int TRANSACTIONAL = 0x10;

    /** Attribute bit of batches with a transaction marker instead of records. */
    public static final int CONTROL = 0x20;

    /** Attribute bit of batches for which compaction has set the time at which it removes them (KIP-534). */
    public static final int DELETE_HORIZON = 0x40;

    /** Maximum size of a batch, in bytes: a value of 64 MiB with its key and headers. */
    @Limit(of = "Record batch, whatever the topic's max.message.bytes", value = "refused with MESSAGE_TOO_LARGE")
    public static final int BYTES_MAX = 65 << 20;

    /** Batches and requests above this size, in bytes, get memory of their own, so that they don't delay the others. */
    public static final int LARGE_BYTES = 8 << 20;

    private BatchFormat() {}

    /** The offset after the last record of the batch at a position. */
    public static long endOffsetAt(ByteBuffer batches, int position) {
        return batches.getLong(position) + batches.getInt(position + LAST_OFFSET_DELTA) + 1;
    }

    /** The size of the batch at a position according to its length field, header included; not validated. */
    public static long sizeAt(ByteBuffer batches, int position) {
        return (long) batches.getInt(position + LENGTH) + PREFIX;
    }

    /** Whether the whole batch at an index of the buffer has the checksum that its header states. */
    public static boolean hasValidCrcAt(ByteBuffer batches, int at) {
        return Checksums.crc32c(batches.slice(at + ATTRIBUTES, (int) sizeAt(batches, at) - ATTRIBUTES))
                == batches.getInt(at + CRC);
    }
}
