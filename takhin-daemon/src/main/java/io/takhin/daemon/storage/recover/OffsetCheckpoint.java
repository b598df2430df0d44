package io.takhin.daemon.storage.recover;

import io.takhin.common.file.Checksums;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.storage.verify.CorruptLogException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * A file with one offset for each partition. Like Kafka's checkpoint files, but keyed by topic id, so that a new topic
 * doesn't inherit the offsets of a deleted one with the same name.
 *
 * <pre>
 * takhin-offsets 1
 * [topic id] [partition] [offset]     one line each, in any order
 * crc32c [8 hex digits]               checksum of all lines before
 * </pre>
 */
public record OffsetCheckpoint(Path file) {

    private static final String HEADER = "takhin-offsets 1\n";
    private static final String CRC = "crc32c ";

    /**
     * Reads all offsets into a new map; empty if the file doesn't exist.
     *
     * @throws CorruptLogException if the file is damaged
     */
    public Map<PartitionId, Long> read() throws IOException {
        String text;
        try {
            text = Files.readString(file, StandardCharsets.ISO_8859_1);
        } catch (NoSuchFileException e) {
            return new HashMap<>();
        }
        int end = text.lastIndexOf(CRC);
        if (end < 0 || !text.startsWith(HEADER) || !text.substring(end).equals(crcLine(text.substring(0, end)))) {
            throw new CorruptLogException(file, "its checksum does not match");
        }
        var offsets = new HashMap<PartitionId, Long>();
        var topics = new HashMap<String, TopicId>();
        text.substring(HEADER.length(), end).lines().forEach(line -> {
            var fields = line.split(" ", -1);
            var partition =
                    new PartitionId(topics.computeIfAbsent(fields[0], TopicId::parse), Integer.parseInt(fields[1]));
            offsets.put(partition, Long.valueOf(fields[2]));
        });
        return offsets;
    }

    /** Replaces the file atomically. The offsets are durable on return. */
    public synchronized void write(Map<PartitionId, Long> offsets) throws IOException {
        var text = new StringBuilder(HEADER);
        var names = new HashMap<TopicId, String>();
        offsets.forEach((id, offset) -> text.append(names.computeIfAbsent(id.topicId(), TopicId::toString))
                .append(' ')
                .append(id.partition())
                .append(' ')
                .append(offset)
                .append('\n'));
        text.append(crcLine(text.toString()));
        DurableFiles.replace(file, text.toString().getBytes(StandardCharsets.ISO_8859_1));
    }

    private static String crcLine(String text) {
        return CRC + "%08x\n".formatted(Checksums.crc32c(text.getBytes(StandardCharsets.ISO_8859_1)));
    }
}
