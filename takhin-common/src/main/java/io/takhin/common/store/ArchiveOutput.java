package io.takhin.common.store;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * A store that writes its objects to a stream as a ZIP archive, for {@link ArchiveStore}. They can't be read back or
 * listed. The archive is unreadable without {@link #finish}, so a truncated one is never taken for a backup.
 */
public final class ArchiveOutput implements ObjectStore {

    private static final int CHUNK_BYTES = 256 << 10;

    private final ZipOutputStream archive;
    private final Set<String> written = new HashSet<>();
    private final byte[] chunk = new byte[CHUNK_BYTES];

    /** Writes to a stream, which it does not close. */
    public ArchiveOutput(OutputStream out) {
        this.archive = new ZipOutputStream(new BufferedOutputStream(out));
    }

    @Override
    public synchronized void put(String key, List<ByteBuffer> content) throws IOException {
        if (!written.add(key)) {
            // Skip the duplicate: a backup stores a key again only with the same content.
            return;
        }
        var crc = new java.util.zip.CRC32();
        content.forEach(part -> crc.update(part.duplicate()));
        var entry = new ZipEntry(key);
        entry.setMethod(ZipEntry.STORED);
        entry.setSize(content.stream().mapToLong(ByteBuffer::remaining).sum());
        entry.setCrc(crc.getValue());
        archive.putNextEntry(entry);
        for (var part : content) {
            for (var rest = part.duplicate(); rest.hasRemaining(); ) {
                int count = Math.min(chunk.length, rest.remaining());
                rest.get(chunk, 0, count);
                archive.write(chunk, 0, count);
            }
        }
        archive.closeEntry();
    }

    /** Writes the directory of the archive, and flushes the stream. */
    public synchronized void finish() throws IOException {
        archive.finish();
        archive.flush();
    }

    @Override
    public byte[] get(String key) throws IOException {
        throw new IOException("an archive can't be read while it is written");
    }

    @Override
    public void list(String prefix, Consumer<StoredObject> each) {}

    @Override
    public List<String> directories(String prefix) {
        return List.of();
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        throw new IOException("an archive can't be changed");
    }

    @Override
    public void close() {}
}
