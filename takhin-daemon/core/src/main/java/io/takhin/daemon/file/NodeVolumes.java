package io.takhin.daemon.file;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The file systems of a node. The Raft log and the partition logs may each be on another file system than the data
 * directory.
 */
public final class NodeVolumes {

    private NodeVolumes() {}

    /** The directory of the Raft log in a data directory; a symbolic link if the log is on a file system of its own. */
    public static Path raft(Path data) {
        return data.resolve("raft");
    }

    /** The directory of the partition logs, which may be a mount point or a symbolic link. */
    public static Path logs(Path data) {
        return data.resolve("logs");
    }

    /** The directory on the file system with the least free space. */
    public static File fullest(Path data) {
        var fullest = data.toFile();
        for (var other : List.of(raft(data), logs(data))) {
            if (Files.isDirectory(other) && other.toFile().getUsableSpace() < fullest.getUsableSpace()) {
                fullest = other.toFile();
            }
        }
        return fullest;
    }
}
