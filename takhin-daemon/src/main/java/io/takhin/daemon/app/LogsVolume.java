package io.takhin.daemon.app;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.file.NodeVolumes;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The partition logs on a file system of their own, which is mounted at {@code logs} or linked from there. Lost logs
 * are copied from other nodes, so a node whose volume is not mounted would fill the disk beneath it. The file
 * {@value #FILE} therefore records the mount point. The caller has locked the data directory.
 */
record LogsVolume(Path data, MountPoints mounts) {

    static final String FILE = "logs-volume";

    @FunctionalInterface
    interface MountPoints {
        /** The root of the file system that has an existing directory. */
        Path of(Path directory) throws IOException;
    }

    LogsVolume(Path data) {
        this(data, LogsVolume::mountPoint);
    }

    /**
     * Checks that the volume of the last start is there, and records the present one.
     *
     * @throws TakhinException with REFUSED if it is missing; nothing is changed then
     */
    void require() throws IOException {
        var logs = NodeVolumes.logs(data);
        var file = data.resolve(FILE);
        if (Files.isSymbolicLink(logs) && !Files.isDirectory(logs)) {
            throw missing(
                    logs + " links to " + Files.readSymbolicLink(logs) + ", which does not exist",
                    "the link and " + file);
        }
        var recorded =
                Files.isRegularFile(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8).strip() : "";
        var mount = mounts.of(Files.isDirectory(logs) ? logs : data);
        boolean separate = !mount.equals(mounts.of(data));
        // Without the volume, its path is on the file system above it.
        boolean above = recorded.startsWith(mount.getParent() == null ? "/" : mount + "/")
                && !recorded.equals(mount.toString());
        if (!recorded.isEmpty() && (!separate || above)) {
            throw missing(logs + " is no longer on the file system at " + recorded, file.toString());
        }
        if (separate && !recorded.equals(mount.toString())) {
            DurableFiles.replace(file, (mount + "\n").getBytes(StandardCharsets.UTF_8));
        } else if (!separate && Files.isRegularFile(file)) {
            DurableFiles.delete(file);
        }
    }

    private static Path mountPoint(Path directory) throws IOException {
        var root = directory.toRealPath();
        var device = Files.getAttribute(root, "unix:dev");
        for (var parent = root.getParent();
                parent != null && device.equals(Files.getAttribute(parent, "unix:dev"));
                parent = parent.getParent()) {
            root = parent;
        }
        return root;
    }

    private static TakhinException missing(String problem, String toDelete) {
        return TakhinException.of(ErrorCode.REFUSED, "the volume of the partition logs is missing: " + problem)
                .withHint("mount it; if it is lost permanently or the logs were moved, mount an empty one or delete "
                        + toDelete + ", and the node copies the records that other nodes have");
    }
}
