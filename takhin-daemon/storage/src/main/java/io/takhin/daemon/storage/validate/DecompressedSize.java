package io.takhin.daemon.storage.validate;

import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.utils.internals.BufferSupplier;

/**
 * Checks whether a batch decompresses to more than a limit, in constant memory. A few compressed bytes can expand to
 * gigabytes, and parsing such records would exhaust the heap. The block headers of a compressed stream give an upper
 * bound without decompressing. Only if it exceeds the limit is the batch decompressed, up to the limit.
 */
public final class DecompressedSize {
    /**
     * Maximum size of a Snappy block, which is decompressed as a whole. Enabling TLS does not lower this limit, so
     * stored batches stay readable.
     */
    static final long SNAPPY_BLOCK_BYTES_MAX = copiedBytesMax(MemoryBudget.largest(MemoryShare.COMPACTION));

    /** Maximum compression ratios. The longest match takes 2 bits in Deflate and 3 bytes in Snappy. */
    private static final int GZIP_RATIO_MAX = 1032;

    private static final int SNAPPY_RATIO_MAX = 22;

    private static final long SNAPPY_JAVA_MAGIC = 0x82534E4150505900L;
    private static final int SNAPPY_JAVA_HEADER = 16;

    private static final int ZSTD_BLOCK_MAX = 128 << 10;
    private static final int ZSTD_MAGIC = 0xFD2FB528;

    private static final int LZ4_MAGIC = 0x184D2204;
    private static final int LZ4_STORED = 0x80000000;
    private static final int LZ4_RATIO_MAX = 255;

    private static final int SCRATCH_BYTES = 64 << 10;

    private DecompressedSize() {}

    /** Maximum size of records of which up to three copies must fit into {@code memoryBytes} of heap. */
    static long copiedBytesMax(long memoryBytes) {
        return Math.min(32 << 20, memoryBytes / 3);
    }

    /**
     * Checks the batch between the buffer's position and limit; false if it is not compressed. An invalid stream may
     * pass, because its decompression fails before it allocates much memory.
     */
    public static boolean exceeds(ByteBuffer batch, long bytesMax) {
        var records = batch.slice(batch.position() + BatchFormat.RECORDS, batch.remaining() - BatchFormat.RECORDS);
        int attributes = batch.getShort(batch.position() + BatchFormat.ATTRIBUTES);
        var codec = CompressionType.forId(attributes & BatchFormat.COMPRESSION_MASK);
        return switch (codec) {
            case NONE -> false;
            // The decompressor allocates the size that the stream declares.
            case SNAPPY -> snappy(records) > bytesMax;
            case GZIP ->
                (long) records.remaining() * GZIP_RATIO_MAX > bytesMax && decompressesBeyond(codec, records, bytesMax);
            case LZ4 -> lz4(records) > bytesMax && decompressesBeyond(codec, records, bytesMax);
            case ZSTD -> zstd(records) > bytesMax && decompressesBeyond(codec, records, bytesMax);
        };
    }

    private static boolean decompressesBeyond(CompressionType codec, ByteBuffer records, long bytesMax) {
        var scratch = new byte[SCRATCH_BYTES];
        try (var stream = Compression.of(codec)
                .build()
                .wrapForInput(records.duplicate(), BatchFormat.MAGIC_VALUE, BufferSupplier.NO_CACHING)) {
            long total = 0;
            for (int count = 0; count >= 0 && total <= bytesMax; count = stream.read(scratch, 0, scratch.length)) {
                total += count;
            }
            return total > bytesMax;
        } catch (IOException | KafkaException e) {
            return false;
        }
    }

    /**
     * The sum of the declared sizes of all blocks. The format of snappy-java has a header and length-prefixed blocks;
     * plain Snappy is a single block. {@link Long#MAX_VALUE} if a declared size is impossible or too large.
     */
    private static long snappy(ByteBuffer records) {
        if (records.remaining() < SNAPPY_JAVA_HEADER || records.getLong(0) != SNAPPY_JAVA_MAGIC) {
            return snappyBlock(records, 0, records.remaining());
        }
        long total = 0;
        int at = SNAPPY_JAVA_HEADER;
        while (records.limit() - at >= Integer.BYTES && total < Long.MAX_VALUE) {
            int size = records.getInt(at);
            at += Integer.BYTES;
            if (size < 0 || size > records.limit() - at) {
                return Long.MAX_VALUE;
            }
            long block = snappyBlock(records, at, size);
            total = block == Long.MAX_VALUE ? block : total + block;
            at += size;
        }
        return total;
    }

    /** A block starts with its decompressed length as a varint. */
    private static long snappyBlock(ByteBuffer records, int start, int size) {
        long length = 0;
        for (int n = 0; n < Math.min(size, 5); n++) {
            byte next = records.get(start + n);
            length |= (long) (next & 0x7F) << (7 * n);
            if (next >= 0) {
                return length <= Math.min((long) size * SNAPPY_RATIO_MAX, SNAPPY_BLOCK_BYTES_MAX)
                        ? length
                        : Long.MAX_VALUE;
            }
        }
        return size == 0 ? 0 : Long.MAX_VALUE;
    }

    /**
     * A frame has a magic number, flags, block size, optionally the content size, a checksum, and then length-prefixed
     * blocks. {@link Long#MAX_VALUE} if the frame is invalid.
     */
    private static long lz4(ByteBuffer records) {
        var in = records.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        if (in.remaining() < 7 || in.getInt() != LZ4_MAGIC) {
            return Long.MAX_VALUE;
        }
        int flags = in.get();
        int blockMax = 1 << (8 + 2 * ((in.get() >> 4) & 7));
        int skipped = ((flags & 0x08) != 0 ? Long.BYTES : 0) + 1;
        int trailer = (flags & 0x10) != 0 ? Integer.BYTES : 0;
        long total = 0;
        while (skip(in, skipped) && in.remaining() >= Integer.BYTES) {
            int size = in.getInt();
            int stored = size & ~LZ4_STORED;
            if (stored == 0) {
                return total;
            }
            total += size < 0 ? stored : Math.min(blockMax, (long) stored * LZ4_RATIO_MAX);
            skipped = stored + trailer;
        }
        return Long.MAX_VALUE;
    }

    /**
     * Frames with a header and blocks (RFC 8878). {@link Long#MAX_VALUE} for any other data, because zstd also accepts
     * older formats.
     */
    private static long zstd(ByteBuffer records) {
        var in = records.duplicate().order(ByteOrder.LITTLE_ENDIAN);
        long total = 0;
        while (in.hasRemaining()) {
            if (in.remaining() <= Integer.BYTES || in.getInt() != ZSTD_MAGIC) {
                return Long.MAX_VALUE;
            }
            int flags = in.get();
            long blocks = skip(in, zstdHeaderRest(flags)) ? zstdBlocks(in) : -1;
            if (blocks < 0 || !skip(in, (flags & 0x04) != 0 ? Integer.BYTES : 0)) {
                return Long.MAX_VALUE;
            }
            total += blocks;
        }
        return total;
    }

    private static int zstdHeaderRest(int flags) {
        boolean singleSegment = (flags & 0x20) != 0;
        int contentSize = switch ((flags >> 6) & 3) {
            case 0 -> singleSegment ? 1 : 0;
            case 1 -> 2;
            case 2 -> 4;
            default -> 8;
        };
        int dictionaryId = (flags & 3) == 3 ? 4 : flags & 3;
        return contentSize + dictionaryId + (singleSegment ? 0 : 1);
    }

    /** The sum over the blocks of a frame; -1 if the frame is incomplete. */
    private static long zstdBlocks(ByteBuffer in) {
        long total = 0;
        while (in.remaining() >= 3) {
            int header = (in.getShort() & 0xFFFF) | (in.get() & 0xFF) << 16;
            int size = header >>> 3;
            int type = (header >> 1) & 3;
            total += type == 2 ? ZSTD_BLOCK_MAX : size;
            if (!skip(in, type == 1 ? 1 : size)) {
                return -1;
            }
            if ((header & 1) != 0) {
                return total;
            }
        }
        return -1;
    }

    private static boolean skip(ByteBuffer in, int bytes) {
        if (bytes < 0 || bytes > in.remaining()) {
            return false;
        }
        in.position(in.position() + bytes);
        return true;
    }
}
