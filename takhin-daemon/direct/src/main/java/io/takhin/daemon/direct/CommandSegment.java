package io.takhin.daemon.direct;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.file.StateFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One part of the command log: a header and frames. It is stored twice, and each frame is synced in the file before it
 * is written to {@code FILE.copy}. So one file stays intact after a crash, or if the other is damaged.
 *
 * <pre>
 *  0                8                16
 *  +----------------+----------------+----------------------------
 *  | "TAKHCMD1"     | first index    | {@link CommandFrame} …
 *  +----------------+----------------+----------------------------
 * </pre>
 *
 * @param path {@code <first index, 20 digits>.commands}
 * @param firstIndex the index of its first command, also while there is none
 */
record CommandSegment(Path path, long firstIndex) {

    static final int HEADER_BYTES = 16;

    private static final Logger LOG = LoggerFactory.getLogger(CommandSegment.class);
    private static final String SUFFIX = ".commands";
    private static final byte[] MAGIC = "TAKHCMD1".getBytes(StandardCharsets.US_ASCII);

    /**
     * The contents of one of the two files.
     *
     * @param frames its valid frames, in order
     * @param validBytes the end of the last one, or of the header; 0 without a valid header
     */
    private record Scan(Path file, ByteBuffer bytes, List<CommandFrame> frames, int validBytes) {

        boolean isIntact() {
            return validBytes > 0 && validBytes == bytes.limit();
        }
    }

    /** The file of the segment with this first index. */
    static Path path(Path directory, long firstIndex) {
        return directory.resolve("%020d%s".formatted(firstIndex, SUFFIX));
    }

    /** Creates an empty segment, durably. */
    static CommandSegment create(Path directory, long firstIndex) throws IOException {
        var segment = new CommandSegment(path(directory, firstIndex), firstIndex);
        for (var file : segment.files()) {
            DurableFiles.replace(file, segment.header().array());
        }
        return segment;
    }

    /** The segments in a directory, oldest first. */
    static List<CommandSegment> list(Path directory) throws IOException {
        return Stream.concat(
                        NumberedFile.list(directory, SUFFIX).stream(),
                        NumberedFile.list(directory, SUFFIX + StateFile.COPY_SUFFIX).stream())
                .map(NumberedFile::number)
                .distinct()
                .sorted()
                .map(index -> new CommandSegment(path(directory, index), index))
                .toList();
    }

    /** The first segment that contains commands after {@code index}, or to which the next one is appended. */
    static int firstNeeded(List<CommandSegment> segments, long index) {
        int first = 0;
        while (first + 1 < segments.size() && segments.get(first + 1).firstIndex() <= index + 1) {
            first++;
        }
        return first;
    }

    /** Both files, in the order in which they are written. */
    List<Path> files() {
        return List.of(path, path.resolveSibling(path.getFileName() + StateFile.COPY_SUFFIX));
    }

    /**
     * Appends a frame to both files, which should have {@code size} bytes; one that does not is repaired first. Durable
     * on return.
     */
    void append(ByteBuffer frame, long size) throws IOException {
        if (!hasSize(size)) {
            var _ = recover();
        }
        if (!hasSize(size)) {
            throw new DamagedFileException(path, "and its copy were changed while the node was running");
        }
        for (var file : files()) {
            try (var out = FileChannel.open(file, StandardOpenOption.WRITE)) {
                DurableFiles.writeFully(out.position(size), frame.duplicate());
                out.force(false);
            }
        }
    }

    private boolean hasSize(long size) {
        return files().stream().allMatch(file -> file.toFile().length() == size);
    }

    /** Removes what a failed append has written; durable on return. */
    void truncate(long size) throws IOException {
        for (var file : files().reversed()) {
            try (var out = FileChannel.open(file, StandardOpenOption.WRITE)) {
                out.truncate(size).force(false);
            }
        }
    }

    /** Deletes both files; durable on return. */
    void delete() throws IOException {
        for (var file : files()) {
            DurableFiles.delete(file);
        }
    }

    /**
     * Reads all frames, and makes both files equal to the file that has more frames. Durable on return.
     *
     * @throws DamagedFileException if that file is not intact or contradicts the other; nothing is changed
     */
    List<CommandFrame> recover() throws IOException {
        var scans = Stream.of(scan(files().getLast()), scan(path))
                .sorted(Comparator.comparingInt(Scan::validBytes).thenComparing(Scan::isIntact))
                .toList();
        var best = scans.getLast();
        var other = scans.getFirst();
        if (!best.isIntact()) {
            throw new DamagedFileException(
                    best.file, "is damaged at byte " + best.validBytes + ", and its copy can't repair it");
        }
        if (!best.bytes.slice(0, other.validBytes).equals(other.bytes.slice(0, other.validBytes))) {
            throw new DamagedFileException(path, "and its copy have different commands");
        }
        // A killed process may have synced neither file.
        DurableFiles.syncFile(best.file);
        try (var out = FileChannel.open(other.file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (!other.bytes.equals(best.bytes)) {
                DurableFiles.writeFully(out.position(other.validBytes), best.bytes.position(other.validBytes));
                out.truncate(best.validBytes);
                LOG.atWarn()
                        .addKeyValue("file", other.file)
                        .addKeyValue("position", other.validBytes)
                        .log("Repaired an incomplete or damaged file of the command log from its copy");
            }
            out.force(true);
        }
        DurableFiles.syncParent(path);
        return best.frames;
    }

    private Scan scan(Path file) throws IOException {
        var bytes = ByteBuffer.wrap(Files.exists(file) ? Files.readAllBytes(file) : new byte[0]);
        if (bytes.limit() < HEADER_BYTES || !bytes.slice(0, HEADER_BYTES).equals(header())) {
            return new Scan(file, bytes, List.of(), 0);
        }
        var frames = new ArrayList<CommandFrame>();
        long nextIndex = firstIndex;
        int position = HEADER_BYTES;
        for (var size = CommandFrame.sizeAt(bytes, position);
                size.isPresent();
                size = CommandFrame.sizeAt(bytes, position)) {
            var frame = decode(bytes, position, size.getAsInt());
            if (frame.index() != nextIndex || frame.commands().isEmpty()) {
                break;
            }
            frames.add(frame);
            nextIndex = frame.lastIndex() + 1;
            position += size.getAsInt();
        }
        return new Scan(file, bytes, frames, position);
    }

    private CommandFrame decode(ByteBuffer bytes, int position, int size) throws IOException {
        try {
            return CommandFrame.decode(bytes.slice(position, size));
        } catch (IOException e) {
            throw new IOException(path + ", byte " + position + ": " + e.getMessage(), e);
        }
    }

    private ByteBuffer header() {
        return ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putLong(firstIndex).flip();
    }
}
