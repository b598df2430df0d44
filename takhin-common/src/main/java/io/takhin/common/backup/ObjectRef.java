package io.takhin.common.backup;

import java.util.Locale;

/**
 * An object that a manifest names: consecutive record batches of a partition, or an index, which lists further objects.
 *
 * @param writer the id of the writer that stored it
 * @param sequence the sequence number of that writer's next manifest at the time
 * @param base the first offset that it covers. Its first batch may begin earlier, or later after compaction
 * @param end the offset after the last one that it covers
 * @param checksum CRC-32C of its content before encryption
 * @param bytes the size of that content
 * @param index whether the content is a list of objects instead of record batches
 * @param level how often objects were folded to get this one, 0 if it was read from the log
 * @param recordBytes the size of the record batches in it, or in everything that it lists
 */
public record ObjectRef(
        String writer,
        long sequence,
        long base,
        long end,
        int checksum,
        int bytes,
        boolean index,
        int level,
        long recordBytes) {

    /** Interns the writer id, which very many references have in common. */
    public ObjectRef {
        writer = writer.intern();
    }

    /** The object's key below the prefix of its partition. Objects with the same name have the same content. */
    public String name() {
        return String.format(
                Locale.ROOT,
                "%s/%010d-%019d-%019d-%08x%s",
                writer,
                sequence,
                base,
                end,
                checksum,
                index ? ".index" : "");
    }
}
