package io.takhin.daemon.app.directory;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.file.NodeVolumes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The Raft log on a file system of its own, {@code raft.dir}. The data directory has a symbolic link to it, so that
 * commands on a stopped node find it without the configuration. The caller has locked the data directory.
 */
public final class RaftVolume {

    private RaftVolume() {}

    /**
     * Creates the Raft log's directory {@code raft} in {@code raft.dir} and the link to it, or checks that they exist.
     *
     * @param configured {@code raft.dir}, empty for the data directory
     * @throws TakhinException with REFUSED if the log is missing, is elsewhere, or belongs to another node; nothing is
     *     changed then
     */
    public static void link(Path data, String configured) throws IOException {
        var link = NodeVolumes.raft(data);
        boolean used = isUsed(data);
        if (configured.isEmpty()) {
            if (used && !Files.isDirectory(link)) {
                throw missing(data, Files.isSymbolicLink(link) ? Files.readSymbolicLink(link) : link);
            }
            return;
        }
        var directory = Path.of(configured).toAbsolutePath().resolve("raft");
        if (Files.isDirectory(link)) {
            if (!Files.isDirectory(directory) || !Files.isSameFile(link, directory)) {
                throw refused(
                        "the Raft log of this node is in " + link.toRealPath() + ", not in " + directory,
                        "move it while the node is stopped: mv " + link.toRealPath() + " " + configured);
            }
            return;
        }
        boolean empty = content(directory).isEmpty();
        if (used && empty) {
            throw missing(data, directory);
        }
        if (!used && !empty) {
            throw refused(
                    directory + " has the Raft log of another node",
                    "set raft.dir to another directory, or delete that log");
        }
        new LogsStamp(data).requireRaftOwner(directory);
        DurableFiles.createDirectories(directory);
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, directory);
        DurableFiles.syncDirectory(data);
    }

    /** Deletes the Raft log, but not a link to its directory. */
    public static void clear(Path data) throws IOException {
        var directory = NodeVolumes.raft(data);
        if (!Files.isSymbolicLink(directory)) {
            DurableFiles.deleteTree(directory);
            return;
        }
        for (var entry : content(directory)) {
            DurableFiles.deleteTree(entry);
        }
    }

    /** Whether the node may have acknowledged entries in its Raft log. */
    private static boolean isUsed(Path data) throws IOException {
        var snapshots = data.resolve("snapshots");
        if (Files.isDirectory(snapshots)) {
            // A restored or converted node has snapshots before its first start.
            try (var found =
                    Files.find(snapshots, 2, (path, _) -> path.getNameCount() > snapshots.getNameCount() + 1)) {
                if (found.findFirst().isPresent()) {
                    return true;
                }
            }
        }
        return NodeIdentity.of(data).filter(NodeIdentity::isFormed).isPresent();
    }

    private static List<Path> content(Path directory) throws IOException {
        var content = new ArrayList<Path>();
        if (Files.isDirectory(directory)) {
            try (var entries = Files.newDirectoryStream(directory, entry -> !entry.endsWith(DataDirectory.LOCK))) {
                entries.forEach(content::add);
            }
        }
        return content;
    }

    private static TakhinException missing(Path data, Path directory) {
        return refused(
                "the Raft log of this node is missing in " + directory
                        + ": entries that this node acknowledged may be lost, so it must not vote",
                "mount its file system; if the log is lost: " + NodeFiles.nextStep(data));
    }

    private static TakhinException refused(String problem, String hint) {
        return TakhinException.of(ErrorCode.REFUSED, problem).withHint(hint);
    }
}
