package io.takhin.common.backup;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * An object with records: one part, or several that were joined by writing one after the other. Numbers are big-endian.
 *
 * <pre>
 * u32 "tkb" and the version, 1 | part                                                   as often as there are parts
 *
 * part: u32 length | {@link Sealed} bytes of this length: i64 start, base, end, fromMs, toMs | record batches
 * </pre>
 */
public final class RecordObject {

    private static final int MAGIC = 't' << 24 | 'k' << 16 | 'b' << 8 | 1;
    private static final int START_BYTES = 2 * Integer.BYTES;
    private static final int RANGE_BYTES = 5 * Long.BYTES;

    private RecordObject() {}

    /**
     * A part of an object.
     *
     * @param batches their batches in Kafka's format 2. A batch can begin before the range, or after it if records were
     *     compacted
     */
    public record Part(StoredRange range, ByteBuffer batches) {}

    /** The content of an object with one part, for {@link io.takhin.common.store.ObjectStore#put}. */
    public static List<ByteBuffer> write(PartitionId partition, Part part, Optional<BackupSecret> secret) {
        var range = part.range();
        var head = ByteBuffer.allocate(RANGE_BYTES)
                .putLong(range.start())
                .putLong(range.base())
                .putLong(range.end())
                .putLong(range.fromMs())
                .putLong(range.toMs())
                .flip();
        var sealed = Sealed.write(partition.toString(), List.of(head, part.batches()), secret);
        int length = sealed.stream().mapToInt(ByteBuffer::remaining).sum();
        var content = new ArrayList<ByteBuffer>();
        content.add(
                ByteBuffer.allocate(START_BYTES).putInt(MAGIC).putInt(length).flip());
        content.addAll(sealed);
        return content;
    }

    /**
     * Reads and verifies all parts.
     *
     * @throws TakhinException with BAD_DATA if the object is damaged, of a newer version or does not match the secret
     */
    public static List<Part> read(PartitionId partition, byte[] object, Optional<BackupSecret> secret) {
        var in = ByteBuffer.wrap(object);
        var parts = new ArrayList<Part>();
        while (in.hasRemaining()) {
            if (in.remaining() < START_BYTES) {
                throw damaged("it is truncated");
            }
            if (in.getInt() != MAGIC) {
                throw damaged("it is not an object with records of version 1");
            }
            int length = in.getInt();
            if (length < 0 || length > in.remaining()) {
                throw damaged("it is truncated");
            }
            parts.add(part(Sealed.read(partition.toString(), in.slice(in.position(), length), secret)));
            in.position(in.position() + length);
        }
        return parts;
    }

    private static Part part(ByteBuffer body) {
        if (body.remaining() < RANGE_BYTES) {
            throw damaged("a part is too short");
        }
        try {
            var range = new StoredRange(body.getLong(), body.getLong(), body.getLong(), body.getLong(), body.getLong());
            return new Part(range, body.slice());
        } catch (IllegalArgumentException e) {
            throw damaged(String.valueOf(e.getMessage()));
        }
    }

    private static TakhinException damaged(String reason) {
        return TakhinException.of(ErrorCode.BAD_DATA, "damaged object in the backup: " + reason);
    }
}
