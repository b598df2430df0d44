package io.takhin.daemon.app;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.cluster.membership.RemovedMark;
import io.takhin.daemon.cluster.recover.OfflineNode;
import io.takhin.daemon.cluster.recover.OfflineRaftGroup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the data of a removed node, but no other files. */
public final class DirectoryReset {

    /** The names of a node's files in its directory. */
    private static final Set<String> OWN = Set.of(
            "logs",
            LogsVolume.FILE,
            "meta",
            "raft",
            "raft-removed",
            "snapshots",
            "node.json",
            "peers.json",
            "groups.json",
            "tls",
            "access-enforced",
            "oidc-keys.json",
            "admin.sock");

    private static final Set<String> BEFORE_JOINING =
            Set.of(LogsVolume.FILE, "tls", "access-enforced", "oidc-keys.json", "admin.sock");

    private static final String RECOVERY_PREFIX = "before-recovery-";
    private static final String TEMPORARY_SUFFIX = ".tmp";

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryReset.class);

    private DirectoryReset() {}

    /**
     * Deletes the node's files. The marker of its removal is deleted last, so that an interrupted reset can be
     * repeated.
     *
     * @param force whether to reset the directory of a node that was not removed
     * @param dryRun whether to check the request without changing anything
     * @return whether there was anything to delete
     * @throws TakhinException with NOT_FOUND without a directory, CONFLICT while a process uses it, REFUSED if its node
     *     was not removed, if it has records that no running node of its cluster has, or if the directory has other
     *     files but no node
     */
    public static boolean reset(Path path, boolean force, boolean dryRun) throws IOException {
        if (!Files.isDirectory(path)) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "no such directory: " + path);
        }
        requireNode(path);
        try (var directory = DataDirectory.take(path)) {
            var content = content(directory.path());
            if (content.isEmpty()) {
                return false;
            }
            if (!force && !RemovedMark.isIn(path) && hasData(content)) {
                throw TakhinException.of(ErrorCode.REFUSED, "the node of " + path + " was not removed from its cluster")
                        .withHint("run takhin remove-server ID first, which checks that the other nodes have"
                                + " everything; --force checks the running nodes of the cluster instead");
            }
            if (hasRecords(path) && (!RemovedMark.isIn(path) || RemovedMark.mayBeLastCopy(path))) {
                requireOtherCopy(directory.path());
            }
            if (!dryRun) {
                RaftVolume.clear(path);
                for (var entry : content) {
                    DurableFiles.deleteTree(entry);
                }
                DurableFiles.syncDirectory(path);
            }
            return true;
        }
    }

    /** Whether the node ever belonged to a cluster. A node that is waiting to be added has only the other files. */
    private static boolean hasData(List<Path> content) {
        return content.stream().map(DirectoryReset::name).anyMatch(name -> !BEFORE_JOINING.contains(name));
    }

    private static boolean hasRecords(Path directory) throws IOException {
        var logs = directory.resolve("logs");
        if (!Files.isDirectory(logs)) {
            return false;
        }
        try (var files =
                Files.find(logs, 4, (file, attributes) -> name(file).endsWith(".log") && attributes.size() > 0)) {
            return files.findFirst().isPresent();
        }
    }

    private static void requireOtherCopy(Path directory) throws IOException {
        String missing;
        try {
            var node = OfflineNode.ofAny(directory);
            var others = DirectoryRecovery.runningBesides(node, directory);
            var groups = node.groups().stream()
                    .filter(group -> !others.haveAllOf(group))
                    .map(OfflineRaftGroup::name)
                    .toList();
            if (groups.isEmpty()) {
                return;
            }
            missing = others.nodes().isEmpty()
                    ? "no other node of its cluster answers"
                    : others + " lacks entries or records of " + String.join(", ", groups);
        } catch (IOException | TakhinException e) {
            LOG.atWarn().addKeyValue("directory", directory).setCause(e).log("The Raft logs can't be read");
            missing = "its Raft logs can't be compared with those of other nodes";
        }
        throw TakhinException.of(
                        ErrorCode.REFUSED, directory + " may have the last copy of acknowledged records: " + missing)
                .withHint("start the other nodes first; to give up the records, delete the directory yourself");
    }

    /** Called before the directory is locked, which creates a file in it. */
    private static void requireNode(Path directory) throws IOException {
        try (var entries = Files.list(directory)) {
            var foreign = entries.filter(entry -> !DataDirectory.isPermanent(entry))
                    .map(DirectoryReset::name)
                    .sorted(Comparator.comparing(DirectoryReset::isOwn).reversed())
                    .findFirst()
                    .filter(name -> !isOwn(name));
            if (foreign.isPresent()) {
                throw TakhinException.of(
                                ErrorCode.REFUSED,
                                directory + " is not the data directory of a node: it has " + foreign.get())
                        .withHint("nothing was deleted");
            }
        }
    }

    private static boolean isOwn(String name) {
        var whole =
                name.endsWith(TEMPORARY_SUFFIX) ? name.substring(0, name.length() - TEMPORARY_SUFFIX.length()) : name;
        return OWN.contains(whole) || whole.equals(RemovedMark.FILE) || whole.startsWith(RECOVERY_PREFIX);
    }

    private static String name(Path entry) {
        return String.valueOf(entry.getFileName());
    }

    private static List<Path> content(Path directory) throws IOException {
        var content = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory, entry -> isOwn(name(entry)))) {
            entries.forEach(content::add);
        }
        content.sort(Comparator.comparing(entry -> entry.endsWith(RemovedMark.FILE)));
        return content;
    }
}
