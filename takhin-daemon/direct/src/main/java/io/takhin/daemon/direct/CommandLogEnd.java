package io.takhin.daemon.direct;

import io.takhin.common.file.Checksums;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.OptionalLong;

/**
 * The last command that a command log has acknowledged. It distinguishes a damaged frame from a frame that a crash has
 * left incomplete. The file is beside the log's directory, so that it also reveals a directory that is lost or replaced
 * by an older version. It is written after the segment is synced, so its index is never ahead of the log. A damaged
 * file is ignored.
 *
 * <pre>u32 CRC-32C of the rest | i64 index</pre>
 */
public record CommandLogEnd(Path directory) {
    private static final int BYTES = Integer.BYTES + Long.BYTES;

    public Path file() {
        return directory.resolveSibling(directory.getFileName() + ".end");
    }

    /** Records a command that is durable. Durable on return. */
    void write(long index) throws IOException {
        var bytes = ByteBuffer.allocate(BYTES).putLong(Integer.BYTES, index);
        boolean isNew = !Files.exists(file());
        try (var out = FileChannel.open(file(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(out, bytes.putInt(0, Checksums.crc32c(bytes.slice(Integer.BYTES, Long.BYTES))));
            out.force(false);
        }
        if (isNew) {
            DurableFiles.syncParent(file());
        }
    }

    /** Throws a {@link DamagedFileException} if a log that ends at {@code lastIndex} has lost acknowledged commands. */
    void require(long lastIndex) throws IOException {
        long acknowledged = read().orElse(0);
        if (acknowledged > lastIndex) {
            throw new DamagedFileException(
                    directory,
                    "ends with command " + lastIndex + " instead of " + acknowledged
                            + ": commands were lost (to continue without all later changes of topics, configs and"
                            + " permissions, copy the data directory and then delete " + file() + ")");
        }
    }

    /** The index of the last acknowledged command; empty if the file is missing or damaged. */
    OptionalLong read() throws IOException {
        var bytes = ByteBuffer.wrap(Files.isRegularFile(file()) ? DurableFiles.read(file()) : new byte[0]);
        boolean intact =
                bytes.limit() >= BYTES && bytes.getInt() == Checksums.crc32c(bytes.slice(Integer.BYTES, Long.BYTES));
        return intact ? OptionalLong.of(bytes.getLong()) : OptionalLong.empty();
    }
}
