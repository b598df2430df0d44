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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last command that a command log has acknowledged. The file is beside the log's directory, so that it reveals if
 * both files of a segment are lost or replaced by older versions. It is written after they are synced and is not synced
 * itself, so its index is never ahead of the log. A damaged file is ignored.
 *
 * <pre>u32 CRC-32C of the rest | i64 index</pre>
 */
public record CommandLogEnd(Path directory) {
    private static final Logger LOG = LoggerFactory.getLogger(CommandLogEnd.class);
    private static final int BYTES = Integer.BYTES + Long.BYTES;

    public Path file() {
        return directory.resolveSibling(directory.getFileName() + ".end");
    }

    /** Records a command that is durable. */
    void write(long index) {
        var bytes = ByteBuffer.allocate(BYTES).putLong(Integer.BYTES, index);
        try (var out = FileChannel.open(file(), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            DurableFiles.writeFully(out, bytes.putInt(0, Checksums.crc32c(bytes.slice(Integer.BYTES, Long.BYTES))));
        } catch (IOException e) {
            LOG.atWarn()
                    .addKeyValue("file", file())
                    .addKeyValue("reason", e)
                    .log("Could not record the end of the command log");
        }
    }

    /** Throws a {@link DamagedFileException} if a log that ends at {@code lastIndex} has lost acknowledged commands. */
    void require(long lastIndex) throws IOException {
        var bytes = ByteBuffer.wrap(Files.isRegularFile(file()) ? Files.readAllBytes(file()) : new byte[0]);
        boolean intact =
                bytes.limit() >= BYTES && bytes.getInt() == Checksums.crc32c(bytes.slice(Integer.BYTES, Long.BYTES));
        long acknowledged = intact ? bytes.getLong() : 0;
        if (acknowledged > lastIndex) {
            throw new DamagedFileException(
                    directory,
                    "ends with command " + lastIndex + " instead of " + acknowledged
                            + ": commands were lost (to continue without them and the topics that they created, delete "
                            + file() + ")");
        }
    }
}
