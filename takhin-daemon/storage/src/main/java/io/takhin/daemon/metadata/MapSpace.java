package io.takhin.daemon.metadata;

import io.takhin.common.file.DurableFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.openhft.posix.internal.PosixAPIHolder;
import net.openhft.posix.internal.noop.NoOpPosixAPI;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces Chronicle Map's access to system functions. The original unpacks a native library into the directory for
 * temporary files at each start, which fails if files there may not be executed. It also generates code, which takes a
 * tenth of the start's CPU time. A map needs only one function: allocating disk space. Otherwise, writing to a mapped
 * page on a full disk would kill the process. {@link MapFile#close} syncs the file.
 */
final class MapSpace extends NoOpPosixAPI {

    private static final Logger LOG = LoggerFactory.getLogger(MapSpace.class);

    /** {@code ENOSPC}. */
    private static final int NO_SPACE = 28;

    private static final int STEP_BYTES = 64 << 10;

    private MapSpace() {
        super("not supported");
    }

    /** Must be called before Chronicle's first class is loaded. */
    static void install() {
        PosixAPIHolder.POSIX_API = new MapSpace();
    }

    /** Allocates disk space by rewriting the file's contents. */
    @Override
    public int fallocate(int descriptor, int mode, long offset, long length) {
        var file = Path.of("/proc/self/fd", String.valueOf(descriptor));
        try (var channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            allocate(channel, offset, offset + length);
            return 0;
        } catch (IOException e) {
            LOG.atError().setCause(e).log("Could not allocate disk space for the metadata");
            return NO_SPACE;
        }
    }

    private static void allocate(FileChannel channel, long from, long end) throws IOException {
        var page = ByteBuffer.allocateDirect(STEP_BYTES);
        for (long at = from; at < end; at += page.capacity()) {
            page.clear().limit((int) Math.min(page.capacity(), end - at));
            while (page.hasRemaining() && channel.read(page, at + page.position()) > 0) {
                // Reads until the buffer is full or the file ends.
            }
            DurableFiles.writeFully(channel.position(at), page.flip());
        }
    }
}
