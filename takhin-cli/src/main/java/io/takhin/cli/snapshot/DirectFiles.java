package io.takhin.cli.snapshot;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * Access to files without the page cache. Adding pages takes more time than reading from or writing to a fast disk, and
 * a node on the same machine needs the cache.
 */
final class DirectFiles {

    private static final int BUFFER_BYTES = 4 << 20;

    private DirectFiles() {}

    /** Opens a file, with the page cache if the file system has no other access. */
    static FileChannel open(Path path, StandardOpenOption mode) throws IOException {
        try {
            // javac warns about this option, which has no supported alternative.
            var direct = Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
            return FileChannel.open(path, mode, (OpenOption) direct);
        } catch (IOException | ReflectiveOperationException | UnsupportedOperationException e) {
            return FileChannel.open(path, mode);
        }
    }

    /** The block size of a file, of which positions and sizes must be multiples, in bytes. */
    static int blockBytes(Path path) throws IOException {
        return (int) Files.getFileStore(path).getBlockSize();
    }

    /** An empty buffer of 4 MiB, aligned for all block sizes. */
    static ByteBuffer buffer() {
        var buffer = ByteBuffer.allocateDirect(BUFFER_BYTES + HugePages.BYTES)
                .alignedSlice(HugePages.BYTES)
                .limit(BUFFER_BYTES)
                .slice();
        HugePages.move(buffer);
        return buffer;
    }

    /** Waits for a read or write on another thread, and throws its failure. */
    static void await(CompletableFuture<Void> transfer) throws IOException {
        try {
            transfer.join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof IOException failure ? failure : new IOException(e);
        }
    }
}
