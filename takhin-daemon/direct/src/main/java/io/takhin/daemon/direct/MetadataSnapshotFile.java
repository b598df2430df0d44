package io.takhin.daemon.direct;

import io.takhin.common.file.Checksums;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.metadata.CommandLog.Snapshot;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/**
 * A metadata snapshot on disk, as the events that produce the image.
 *
 * <pre>
 * line 1     {@link Header} as JSON
 * line 2…    one event each, as JSON
 * </pre>
 *
 * @param path {@code <index, 20 digits>.snapshot}
 * @param index index of the last command included
 */
record MetadataSnapshotFile(Path path, long index) {

    private static final String SUFFIX = ".snapshot";
    private static final int FORMAT = 1;

    /**
     * The first line.
     *
     * @param format the version of the format
     * @param index index of the last command included
     * @param events number of lines after the header
     * @param crc32c checksum of the index (8 bytes, big-endian) and everything after the first line; 8 hex digits
     */
    record Header(int format, long index, int events, String crc32c) {}

    /** Writes a snapshot. It is durable on return. After a crash, the file is complete or absent. */
    static MetadataSnapshotFile write(Path directory, long index, MetadataImage image) throws IOException {
        var events = image.asEvents();
        var body = new ByteArrayOutputStream(1 << 16);
        for (var event : events) {
            RecordJson.write(body, event);
            body.write('\n');
        }
        var lines = body.toByteArray();
        var header = new Header(FORMAT, index, events.size(), checksum(index, lines, 0));
        var content = new ByteArrayOutputStream(lines.length + 128);
        RecordJson.write(content, header);
        content.write('\n');
        content.write(lines);
        var file = new MetadataSnapshotFile(directory.resolve("%020d%s".formatted(index, SUFFIX)), index);
        DurableFiles.replace(file.path, content.toByteArray());
        return file;
    }

    /** The snapshots in a directory, newest first, including damaged ones. */
    static List<MetadataSnapshotFile> list(Path directory) throws IOException {
        return NumberedFile.list(directory, SUFFIX).reversed().stream()
                .map(file -> new MetadataSnapshotFile(file.path(), file.number()))
                .toList();
    }

    /**
     * Reads the image.
     *
     * @throws DamagedFileException if the file is damaged
     * @throws IOException if the file has another format or can't be read
     */
    Snapshot read() throws IOException {
        var content = DurableFiles.read(path);
        try {
            int headerBytes = lineEnd(content, 0) + 1;
            var header = RecordJson.read(line(content, 0), Header.class, RecordJson.Unknown.REFUSE);
            if (header.format() != FORMAT || header.index() != index) {
                throw new IOException(path + " has format " + header.format() + " and index " + header.index());
            }
            if (!header.crc32c().equals(checksum(index, content, headerBytes))) {
                throw new DamagedFileException(path, "is damaged: the checksum does not match");
            }
            var events = new ArrayList<MetadataEvent>(header.events());
            for (int at = headerBytes; at < content.length; at = lineEnd(content, at) + 1) {
                events.add(RecordJson.readStored(line(content, at), MetadataEvent.class, path));
            }
            return new Snapshot(index, MetadataImage.EMPTY.with(events));
        } catch (JsonFormatException e) {
            throw new DamagedFileException(path, "is not a valid snapshot: " + e.getMessage());
        }
    }

    private byte[] line(byte[] content, int from) throws IOException {
        return Arrays.copyOfRange(content, from, lineEnd(content, from));
    }

    private int lineEnd(byte[] content, int from) throws IOException {
        for (int i = from; i < content.length; i++) {
            if (content[i] == '\n') {
                return i;
            }
        }
        throw new DamagedFileException(path, "is damaged: the last line is incomplete");
    }

    private static String checksum(long index, byte[] content, int from) {
        return HexFormat.of()
                .toHexDigits(Checksums.crc32c(
                        ByteBuffer.allocate(Long.BYTES).putLong(0, index),
                        ByteBuffer.wrap(content, from, content.length - from)));
    }
}
