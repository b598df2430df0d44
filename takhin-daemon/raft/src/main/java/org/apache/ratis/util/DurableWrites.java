package org.apache.ratis.util;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.NullMarked;

/** File operations with the syncs that Ratis 3.3.0 omits. */
@NullMarked
public final class DurableWrites {

    private DurableWrites() {}

    /** Syncs a directory, so that created, renamed and deleted files in it survive a power failure. */
    public static void syncDirectory(Path directory) throws IOException {
        try (var channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    /** The directory that contains a file. */
    public static Path directoryOf(Path file) {
        var directory = file.toAbsolutePath().getParent();
        if (directory == null) {
            throw new IllegalArgumentException(file + " has no parent directory");
        }
        return directory;
    }

    /** Writes the whole buffer at the channel's position. */
    public static void writeFully(FileChannel channel, ByteBuffer buffer) throws IOException {
        while (buffer.hasRemaining()) {
            channel.write(buffer);
        }
    }
}
