package io.takhin.daemon.storage.verify;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A log's indexes of aborted transactions. Without an entry, consumers take the records of a transaction for committed,
 * and a read can't notice that. So these files are compared with a checksum that is kept elsewhere.
 */
public final class AbortIndexes {

    private static final Logger LOG = LoggerFactory.getLogger(AbortIndexes.class);

    private AbortIndexes() {}

    /** The CRC-32C of all entries; 0 if there are none. */
    public static int checksum(PartitionDirectory files) throws IOException {
        var crc = new CRC32C();
        for (var segment : files.segments()) {
            if (files.has(String.valueOf(segment.transactionIndex().getFileName()))) {
                try (var in = new CheckedInputStream(Files.newInputStream(segment.transactionIndex()), crc)) {
                    in.transferTo(OutputStream.nullOutputStream());
                }
            }
        }
        return (int) crc.getValue();
    }

    /**
     * Unless the checksum of a closed log is the expected one, deletes its offset indexes, durably. Kafka then rebuilds
     * all indexes of each segment when it opens the log.
     */
    public static void discardUnless(int expected, PartitionDirectory files) throws IOException {
        if (files.swapping() || checksum(files) == expected) {
            return;
        }
        LOG.atWarn()
                .addKeyValue("directory", files.path())
                .log("An index of aborted transactions is damaged or missing, and is rebuilt; no records are lost");
        for (var segment : files.segments()) {
            Files.deleteIfExists(segment.offsetIndex());
            Files.deleteIfExists(segment.transactionIndex());
        }
        DurableFiles.syncDirectory(files.path());
    }
}
