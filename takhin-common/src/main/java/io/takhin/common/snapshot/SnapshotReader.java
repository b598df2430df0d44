package io.takhin.common.snapshot;

import io.takhin.common.admin.stream.Frame;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Reads snapshot files and verifies every checksum. Corruption is reported as a {@link TakhinException} with BAD_DATA
 * and its position. Used by one thread.
 */
public final class SnapshotReader implements SnapshotInput {

    private final CRC32C crc = new CRC32C();
    private final DataInputStream raw;
    private final DataInputStream frames;
    private final byte[] space = new byte[Frame.USUAL_BATCHES_BYTES];
    private final SnapshotHeader header;
    private long batches;
    private long bytes;
    private long position = SnapshotWriter.MAGIC.length;
    private Optional<SnapshotEnd> end = Optional.empty();

    /** Reads the header; the caller closes the stream. */
    public SnapshotReader(InputStream in) throws IOException {
        var buffered = new BufferedInputStream(in, 1 << 16);
        this.raw = new DataInputStream(buffered);
        this.frames = new DataInputStream(new CheckedInputStream(buffered, crc));
        var magic = raw.readNBytes(SnapshotWriter.MAGIC.length);
        if (Arrays.equals(magic, SnapshotWriter.MAGIC)) {
            this.header = parse(message(frame()), SnapshotHeader.class);
        } else if (Arrays.equals(magic, SnapshotWriter.MAGIC_PARTS)) {
            this.header = SnapshotHeader.join(parts());
        } else {
            throw TakhinException.of(ErrorCode.BAD_DATA, "not a snapshot file of version 1 or 2");
        }
    }

    private List<SnapshotHeader> parts() throws IOException {
        int count = parse(message(frame()), SnapshotParts.class).headers();
        if (count < 1 || count > SnapshotWriter.PARTS_MAX) {
            throw damaged("a header in " + count + " parts", null);
        }
        var parts = new ArrayList<SnapshotHeader>(count);
        for (int i = 0; i < count; i++) {
            parts.add(parse(message(frame()), SnapshotHeader.class));
        }
        return parts;
    }

    @Override
    public SnapshotHeader header() {
        return header;
    }

    @Override
    public List<SnapshotHeader.Range> ranges() {
        return header.ranges();
    }

    @Override
    public Optional<Frame.Batches> next() throws IOException {
        if (end.isPresent()) {
            return Optional.empty();
        }
        var frame = frame();
        if (frame instanceof Frame.Batches read) {
            if (read.partition() < 0 || read.partition() >= header.ranges().size()) {
                throw damaged("batches of a partition that is not in the header", null);
            }
            batches++;
            bytes += read.batches().remaining();
            return Optional.of(read);
        }
        var found = parse(message(frame), SnapshotEnd.class);
        if (found.batches() != batches || found.bytes() != bytes) {
            throw damaged("expected " + batches + " frames of batches, found " + found.batches(), null);
        }
        if (raw.read() >= 0) {
            throw damaged("unexpected data after the end", null);
        }
        end = Optional.of(found);
        return Optional.empty();
    }

    /** The number of frames of batches that were read and verified. */
    long batches() {
        return batches;
    }

    /** Their bytes. */
    long bytes() {
        return bytes;
    }

    /** The position after the last frame that was read and verified. */
    long position() {
        return position;
    }

    /** Reads and verifies the rest, and returns the last frame. */
    public SnapshotEnd verify() throws IOException {
        boolean more = true;
        while (more) {
            more = next().isPresent();
        }
        return end.orElseThrow();
    }

    private Frame frame() throws IOException {
        try {
            int wanted = raw.readInt();
            crc.reset();
            var frame = Frame.read(frames, space);
            if (frame.isEmpty() || (int) crc.getValue() != wanted) {
                throw damaged("checksum mismatch", null);
            }
            position += Integer.BYTES + size(frame.get());
            return frame.get();
        } catch (EOFException e) {
            throw damaged("the file is truncated", e);
        } catch (IOException e) {
            if (String.valueOf(e.getMessage()).startsWith("invalid frame")) {
                throw damaged(String.valueOf(e.getMessage()), e);
            }
            throw e;
        }
    }

    private static long size(Frame frame) {
        return switch (frame) {
            case Frame.Message(var json) -> Frame.MESSAGE_HEADER_BYTES + json.length;
            case Frame.Batches batches ->
                Frame.BATCHES_HEADER_BYTES + batches.batches().remaining();
        };
    }

    private static byte[] message(Frame frame) {
        if (frame instanceof Frame.Message(var json)) {
            return json;
        }
        throw TakhinException.of(ErrorCode.BAD_DATA, "the snapshot is corrupt: the header is missing");
    }

    private static <R extends Record> R parse(byte[] json, Class<R> type) {
        try {
            return RecordJson.read(json, type, RecordJson.Unknown.IGNORE);
        } catch (RuntimeException e) {
            throw TakhinException.of(ErrorCode.BAD_DATA, "the snapshot is corrupt: " + e.getMessage(), e);
        }
    }

    private TakhinException damaged(String what, @Nullable Exception cause) {
        return TakhinException.of(
                ErrorCode.BAD_DATA, "the snapshot is corrupt after " + bytes + " bytes of batches: " + what, cause);
    }
}
