package io.takhin.daemon.core.replica;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * An entry of a data group that appends records. Big-endian:
 *
 * <pre>
 * u8 kind | i64 proposed at, ms since the epoch | i32 items | items:
 *   u128 topic id | i32 partition | u8 origin | i32 length | batches of Kafka's format 2, checked, offsets relative
 *
 * origin: 0 a client, 1 a coordinator, 2 a mirror (see MirroredBatches), 3 a conditional writer
 * </pre>
 *
 * @param nowMs when the leader proposed it, in ms since the epoch
 * @param items the batches for each partition, in order
 */
public record AppendEntry(long nowMs, List<Item> items) {

    /** First byte of such an entry. */
    public static final byte KIND = 1;

    /** Whether an entry of a data group appends records. */
    public static boolean is(ByteBuffer entry) {
        return entry.hasRemaining() && entry.get(entry.position()) == KIND;
    }

    private static final int HEADER_BYTES = 1 + 8 + 4;

    /** Size of an item without its batches, in bytes. */
    public static final int ITEM_BYTES = 16 + 4 + 1 + 4;

    /**
     * Batches for one partition.
     *
     * @param origin who produced them
     * @param batches from position to limit
     */
    public record Item(PartitionId partition, AppendOrigin origin, ByteBuffer batches) {}

    /** The entry in the log format; the batches are copied. */
    public ByteBuffer toBytes() {
        int size = HEADER_BYTES;
        for (var item : items) {
            size += ITEM_BYTES + item.batches.remaining();
        }
        var bytes = ByteBuffer.allocate(size);
        bytes.put(KIND).putLong(nowMs).putInt(items.size());
        for (var item : items) {
            var topic = item.partition.topicId();
            bytes.putLong(topic.mostSignificantBits())
                    .putLong(topic.leastSignificantBits())
                    .putInt(item.partition.partition())
                    .put(code(item.origin))
                    .putInt(item.batches.remaining())
                    .put(item.batches.duplicate());
        }
        return bytes.flip();
    }

    /**
     * Reads an entry after its first byte. The batches of a read-only buffer are copied, because the Raft log's cache
     * must not change. From a writable buffer, large batches are returned as slices, and all batches if the buffer is
     * direct.
     *
     * @throws RuntimeException if {@link #toBytes} did not write it
     */
    public static AppendEntry read(ByteBuffer bytes) {
        long nowMs = bytes.getLong();
        int count = bytes.getInt();
        if (count < 0 || count > bytes.remaining() / ITEM_BYTES) {
            throw new IllegalArgumentException(count + " items in " + bytes.remaining() + " bytes");
        }
        var items = new ArrayList<Item>(count);
        for (int i = 0; i < count; i++) {
            var topic = new TopicId(bytes.getLong(), bytes.getLong());
            var partition = new PartitionId(topic, bytes.getInt());
            var origin = origin(bytes.get());
            int length = bytes.getInt();
            if (length < 0 || length > bytes.remaining()) {
                throw new IllegalArgumentException(
                        "an item has " + length + " bytes, but only " + bytes.remaining() + " remain");
            }
            var batches = bytes.slice(bytes.position(), length);
            bytes.position(bytes.position() + length);
            if (bytes.isReadOnly() || (!bytes.isDirect() && length < BatchFormat.LARGE_BYTES / 2)) {
                batches = ByteBuffer.allocate(length).put(batches).flip();
            }
            items.add(new Item(partition, origin, batches));
        }
        if (bytes.hasRemaining()) {
            throw new IllegalArgumentException(bytes.remaining() + " bytes follow the last item");
        }
        return new AppendEntry(nowMs, items);
    }

    /**
     * Reads an entry that another node forwarded; it has one item.
     *
     * @throws RuntimeException if it is malformed
     */
    public static Item forwarded(ByteBuffer entry) {
        var items = read(entry.duplicate().position(entry.position() + 1)).items();
        if (items.size() != 1) {
            throw new IllegalArgumentException(items.size() + " items in a forwarded append, expected 1");
        }
        return items.getFirst();
    }

    private static byte code(AppendOrigin origin) {
        return switch (origin) {
            case CLIENT -> 0;
            case COORDINATOR -> 1;
            case MIRROR -> 2;
            case CONDITIONAL -> 3;
        };
    }

    private static AppendOrigin origin(byte code) {
        return switch (code) {
            case 0 -> AppendOrigin.CLIENT;
            case 1 -> AppendOrigin.COORDINATOR;
            case 2 -> AppendOrigin.MIRROR;
            case 3 -> AppendOrigin.CONDITIONAL;
            default -> throw UnsupportedLevelException.of("the entry", "an append of origin " + code);
        };
    }

    /** The entry with a single item, as buffers that follow each other; the batches are not copied. */
    public static List<ByteBuffer> withoutCopy(long nowMs, Item item) {
        var topic = item.partition.topicId();
        var head = ByteBuffer.allocate(HEADER_BYTES + ITEM_BYTES)
                .put(KIND)
                .putLong(nowMs)
                .putInt(1)
                .putLong(topic.mostSignificantBits())
                .putLong(topic.leastSignificantBits())
                .putInt(item.partition.partition())
                .put(code(item.origin))
                .putInt(item.batches.remaining());
        return List.of(head.flip(), item.batches);
    }
}
