package io.takhin.daemon.direct;

import io.takhin.common.file.Checksums;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.metadata.MetadataCommand;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;

/**
 * The commands of one group commit in a command segment.
 *
 * <pre>
 *  0        4        8                16
 *  +--------+--------+----------------+--------------------
 *  | length | crc32c | index          | JSON of {@link Body}
 *  +--------+--------+----------------+--------------------
 * </pre>
 *
 * <p>Numbers are big-endian. {@code length} is the size of index and JSON, {@code crc32c} covers length, index and
 * JSON, and {@code index} is the index of the first command.
 *
 * @param index index of the first command
 * @param commands one or more
 */
record CommandFrame(long index, List<MetadataCommand> commands) {

    static final int HEADER_BYTES = 16;
    static final int LENGTH_MAX = 64 << 20;

    private static final int CRC_AT = 4;
    private static final int INDEX_AT = 8;

    CommandFrame {
        commands = List.copyOf(commands);
    }

    /** The body of a frame, encoded by {@link RecordJson}. */
    record Body(List<MetadataCommand> commands) {
        Body {
            commands = List.copyOf(commands);
        }
    }

    long lastIndex() {
        return index + commands.size() - 1;
    }

    ByteBuffer encode() {
        var json = RecordJson.toBytes(new Body(commands));
        var buffer = ByteBuffer.allocate(HEADER_BYTES + json.length);
        buffer.putInt(Long.BYTES + json.length)
                .putInt(0)
                .putLong(index)
                .put(json)
                .flip();
        return buffer.putInt(CRC_AT, checksum(buffer));
    }

    /** The size of the valid frame at a position, in bytes; empty if there is none. */
    static OptionalInt sizeAt(ByteBuffer buffer, int position) {
        if (buffer.limit() - position < HEADER_BYTES) {
            return OptionalInt.empty();
        }
        int length = buffer.getInt(position);
        if (length < Long.BYTES || length > Math.min(LENGTH_MAX, buffer.limit() - position - INDEX_AT)) {
            return OptionalInt.empty();
        }
        var frame = buffer.slice(position, INDEX_AT + length);
        return frame.getInt(CRC_AT) == checksum(frame) ? OptionalInt.of(frame.limit()) : OptionalInt.empty();
    }

    /** Decodes a frame that {@link #sizeAt} has validated. */
    static CommandFrame decode(ByteBuffer frame) throws IOException {
        var json = new byte[frame.limit() - HEADER_BYTES];
        frame.get(HEADER_BYTES, json);
        try {
            var body = RecordJson.readStored(json, Body.class, "the command log");
            return new CommandFrame(frame.getLong(INDEX_AT), body.commands());
        } catch (JsonFormatException e) {
            throw new IOException("commands that this version of takhin can't read: " + e.getMessage(), e);
        }
    }

    private static int checksum(ByteBuffer frame) {
        return Checksums.crc32c(frame.slice(0, CRC_AT), frame.slice(INDEX_AT, frame.limit() - INDEX_AT));
    }
}
