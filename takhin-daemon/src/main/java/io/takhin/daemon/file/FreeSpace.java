package io.takhin.daemon.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The free space of a disk. */
@FunctionalInterface
public interface FreeSpace {

    /** The number of bytes that this process can still write. */
    long usableBytes() throws IOException;

    /** The free space of a node with this data directory; of the fuller disk if its Raft log has another one. */
    static FreeSpace of(Path data) {
        return () -> {
            var directory = NodeVolumes.fullest(data);
            // The value is also 0 after an error. Only a FileStore reports the cause, but finding one reads the table
            // of all mounts, so that is done only now.
            long bytes = directory.getUsableSpace();
            return bytes > 0 ? bytes : Files.getFileStore(directory.toPath()).getUsableSpace();
        };
    }
}
