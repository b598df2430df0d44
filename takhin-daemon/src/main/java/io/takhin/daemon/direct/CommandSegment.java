package io.takhin.daemon.direct;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * One file of the command log: a header and frames.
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

    private static final String SUFFIX = ".commands";
    private static final byte[] MAGIC = "TAKHCMD1".getBytes(StandardCharsets.US_ASCII);

    /**
     * The contents of a segment.
     *
     * @param frames its valid frames, in order
     * @param endBytes end of the last valid frame, in bytes
     * @param fileBytes size of the file, including an incomplete frame
     */
    record Scan(List<CommandFrame> frames, long endBytes, long fileBytes) {
        boolean torn() {
            return endBytes < fileBytes;
        }
    }

    /** The file of the segment with this first index. */
    static Path path(Path directory, long firstIndex) {
        return directory.resolve("%020d%s".formatted(firstIndex, SUFFIX));
    }

    /** Creates an empty segment, durably. */
    static CommandSegment create(Path directory, long firstIndex) throws IOException {
        var segment = new CommandSegment(path(directory, firstIndex), firstIndex);
        try (var channel = FileChannel.open(
                segment.path,
                StandardOpenOption.CREATE,
                StandardOpenOption.TRUNCATE_EXISTING,
                StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(channel, segment.header());
            channel.force(true);
        }
        DurableFiles.syncDirectory(directory);
        return segment;
    }

    /** The segments in a directory, oldest first. */
    static List<CommandSegment> list(Path directory) throws IOException {
        return NumberedFile.list(directory, SUFFIX).stream()
                .map(file -> new CommandSegment(file.path(), file.number()))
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

    /** Reads the whole segment. An invalid frame at the end is incomplete; one before a valid frame is an error. */
    Scan scan() throws IOException {
        var bytes = ByteBuffer.wrap(Files.readAllBytes(path));
        if (bytes.limit() < HEADER_BYTES) {
            return new Scan(List.of(), 0, bytes.limit());
        }
        if (bytes.slice(0, HEADER_BYTES).compareTo(header()) != 0) {
            throw damaged(0, "it has no header of a command segment");
        }
        var frames = new ArrayList<CommandFrame>();
        long nextIndex = firstIndex;
        int position = HEADER_BYTES;
        for (var size = CommandFrame.sizeAt(bytes, position);
                size.isPresent();
                size = CommandFrame.sizeAt(bytes, position)) {
            var frame = decode(bytes, position, size.getAsInt());
            if (frame.index() != nextIndex || frame.commands().isEmpty()) {
                throw damaged(position, "it contains command " + frame.index() + ", expected " + nextIndex);
            }
            frames.add(frame);
            nextIndex = frame.lastIndex() + 1;
            position += size.getAsInt();
        }
        rejectLaterFrames(bytes, position);
        return new Scan(frames, position, bytes.limit());
    }

    private CommandFrame decode(ByteBuffer bytes, int position, int size) throws IOException {
        try {
            return CommandFrame.decode(bytes.slice(position, size));
        } catch (IOException e) {
            throw new IOException(path + ", byte " + position + ": " + e.getMessage(), e);
        }
    }

    private void rejectLaterFrames(ByteBuffer bytes, int position) throws IOException {
        for (int later = position + 1; later <= bytes.limit() - CommandFrame.HEADER_BYTES; later++) {
            if (CommandFrame.sizeAt(bytes, later).isPresent()) {
                throw damaged(
                        position, "the checksum of a command does not match, and valid ones follow at byte " + later);
            }
        }
    }

    /** An error for damage that a crash can't cause. */
    IOException damaged(long position, String problem) {
        return new IOException(path + " is damaged at byte " + position + ": " + problem + "; restore the directory "
                + path.getParent() + " from a backup");
    }

    private ByteBuffer header() {
        return ByteBuffer.allocate(HEADER_BYTES).put(MAGIC).putLong(firstIndex).flip();
    }
}
