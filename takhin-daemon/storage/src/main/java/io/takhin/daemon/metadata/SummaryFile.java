package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import net.openhft.chronicle.map.ChronicleMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The entries of the partition table on disk. They only save time, so they are not synced, an invalid entry is skipped,
 * and no failure reaches the caller. The last entry of a partition counts; removals are not recorded. Not thread-safe.
 *
 * <pre>entries: key | value, see {@link SummaryCodec} | only after a clean close: u32 CRC-32C of all entries</pre>
 */
final class SummaryFile {

    private static final Logger LOG = LoggerFactory.getLogger(SummaryFile.class);

    private static final int ENTRY_BYTES = SummaryCodec.KEY_BYTES + SummaryCodec.VALUE_BYTES;

    /** The maximum number of entries to read. No heap is large enough for a table with more partitions. */
    private static final long ENTRIES_MAX = 20_000_000;

    private final Path path;
    private long entries;

    SummaryFile(Path path) {
        this.path = path;
    }

    /** The number of entries, including outdated ones. */
    long entries() {
        return entries;
    }

    /** Passes the valid entries to a listener. Returns whether they are exactly those of a clean close. */
    boolean read(BiConsumer<byte[], byte[]> listener) {
        if (!Files.isRegularFile(path)) {
            return false;
        }
        try (var channel = FileChannel.open(path, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            entries = Math.min(ENTRIES_MAX, channel.size() / ENTRY_BYTES);
            var crc = new CRC32C();
            var in = new DataInputStream(
                    new CheckedInputStream(new BufferedInputStream(Channels.newInputStream(channel)), crc));
            var key = new byte[SummaryCodec.KEY_BYTES];
            var value = new byte[SummaryCodec.VALUE_BYTES];
            for (long n = 0; n < entries; n++) {
                in.readFully(key);
                in.readFully(value);
                if (SummaryCodec.summary(key, value).isPresent()) {
                    listener.accept(key, value);
                }
            }
            boolean clean =
                    channel.size() == entries * ENTRY_BYTES + Integer.BYTES && (int) crc.getValue() == in.readInt();
            // Without the sync, a power loss could bring back the checksum that marks a clean close.
            channel.truncate(entries * ENTRY_BYTES).force(true);
            return clean;
        } catch (IOException e) {
            LOG.atWarn().addKeyValue("file", path).setCause(e).log("Could not read the partition table; it is rebuilt");
            return false;
        }
    }

    void append(byte[] key, byte[] value) {
        try (var channel = FileChannel.open(path, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(
                    channel.position(entries * ENTRY_BYTES),
                    ByteBuffer.allocate(ENTRY_BYTES).put(key).put(value).flip());
            entries++;
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("file", path).setCause(e).log("Could not store an entry of the partition table");
        }
    }

    /** Writes a new file with these entries; {@code closing} if no change follows. */
    void replace(ChronicleMap<byte[], byte[]> all, boolean closing) {
        entries = all.longSize();
        var crc = new CRC32C();
        try {
            DurableFiles.deleteTree(path);
            try (var out = new DataOutputStream(
                    new CheckedOutputStream(new BufferedOutputStream(Files.newOutputStream(path)), crc))) {
                // An iterator would copy all entries to the heap.
                all.forEachEntry(
                        entry -> write(out, entry.key().get(), entry.value().get()));
                if (closing) {
                    out.writeInt((int) crc.getValue());
                }
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.atWarn()
                    .addKeyValue("file", path)
                    .setCause(e)
                    .log("Could not store the partition table; the next start rebuilds it");
        }
    }

    private static void write(OutputStream out, byte[] key, byte[] value) {
        try {
            out.write(key);
            out.write(value);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
