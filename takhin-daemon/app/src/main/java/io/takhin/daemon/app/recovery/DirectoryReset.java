package io.takhin.daemon.app.recovery;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.directory.DataDirectory;
import io.takhin.daemon.app.directory.KeptFiles;
import io.takhin.daemon.app.directory.LogsStamp;
import io.takhin.daemon.app.directory.LogsVolume;
import io.takhin.daemon.app.directory.RaftVolume;
import io.takhin.daemon.app.directory.SecurityFiles;
import io.takhin.daemon.app.logging.DaemonLog;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.FoundingPermit;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.cluster.recover.OfflineNode;
import io.takhin.daemon.cluster.recover.RunningNodes;
import io.takhin.daemon.security.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Deletes the data of a removed node, or moves that of any other node aside. Touches no other files. */
public final class DirectoryReset {

    /** The names of a node's files in its directory. */
    private static final Set<String> OWN = Set.of(
            "logs",
            LogsStamp.FILE,
            "meta",
            "raft",
            "raft-removed",
            "snapshots",
            "node.json",
            "peers.json",
            "groups.json",
            "tls",
            NodeCertificates.REQUIRED,
            SecurityFiles.ENFORCED,
            SecurityFiles.PROVIDER_KEYS,
            "admin.sock");

    private static final Set<String> BEFORE_JOINING = Set.of(
            LogsStamp.FILE,
            "tls",
            NodeCertificates.REQUIRED,
            SecurityFiles.ENFORCED,
            SecurityFiles.PROVIDER_KEYS,
            "admin.sock");

    /** The files that are removed last, in this order, so that an interrupted reset can be repeated. */
    private static final List<String> LAST = List.of(NodeIdentity.FILE, NodeFiles.PEERS, RemovedMark.FILE);

    private static final Logger LOG = LoggerFactory.getLogger(DirectoryReset.class);

    /**
     * The result of a reset.
     *
     * @param changed whether the directory had files of a node
     * @param kept where they are now; null if they were deleted
     * @param nextSteps what makes the node a member again after a forced reset, in order
     */
    public record Result(boolean changed, @Nullable Path kept, List<String> nextSteps) {}

    private DirectoryReset() {}

    /**
     * Empties the directory. An interrupted reset can be repeated.
     *
     * @param force whether to reset the directory of a node that was not removed. Its files are kept, because logs of
     *     the same length may have different entries
     * @param dryRun whether to check the request without changing anything
     * @throws TakhinException with NOT_FOUND without a directory, CONFLICT while a process uses it, REFUSED if its node
     *     was not removed, if it has records that no running node of its cluster has, or if the directory has other
     *     files but no node
     */
    public static Result reset(Path path, boolean force, boolean dryRun) throws IOException {
        DaemonLog.hold();
        if (!Files.isDirectory(path)) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "no such directory: " + path);
        }
        requireNode(path);
        try (var directory = DataDirectory.take(path)) {
            var content = content(directory.path());
            if (content.isEmpty()) {
                return new Result(false, null, List.of());
            }
            if (force && hasData(content)) {
                return keep(path, content, dryRun);
            }
            if (!RemovedMark.isIn(path) && hasData(content)) {
                throw TakhinException.of(ErrorCode.REFUSED, "the node of " + path + " was not removed from its cluster")
                        .withHint("if it is still a member, run takhin remove-server ID first, which checks that the"
                                + " other nodes have everything. If a recovery excluded it, or another machine"
                                + " has its id, add --force, which moves the files aside");
            }
            // An old copy of a directory links to the logs that its node has used since.
            new LogsStamp(path).requireNewest();
            if (hasRecords(path) && RemovedMark.mayBeLastCopy(path)) {
                requireOtherCopy(directory.path());
            }
            if (!dryRun) {
                forbidFounding(path);
                RaftVolume.clear(path);
                for (var entry : content) {
                    LogsVolume.deleteEntry(entry);
                }
                DurableFiles.syncDirectory(path);
            }
            return new Result(true, null, List.of());
        }
    }

    private static Result keep(Path path, List<Path> content, boolean dryRun) throws IOException {
        // A node that is marked as removed can't start anyway, and all nodes that it knew may be gone.
        if (hasRecords(path) && !RemovedMark.isIn(path)) {
            requireOtherNode(path);
        }
        var kept = KeptFiles.next(path);
        var id = nodeId(path);
        if (!dryRun) {
            forbidFounding(path);
            for (var entry : content) {
                kept.add(entry);
            }
        }
        return new Result(
                true,
                kept.directory(),
                List.of(
                        "start this node; in a cluster with a key, with --cluster-key-file or --join-file"
                                + ". If another machine has taken its id, choose an unused one",
                        "unless it joins by itself, run against another node: takhin add-voter " + id
                                + " HOST:PORT. If the other voters are no majority, first run takhin recover",
                        "if the cluster lacks records that this node had: takhin node restore-topic " + kept.directory()
                                + " TOPIC --as NAME",
                        "when the cluster is healthy and lacks no records, delete " + kept.directory()
                                + " and what it links to"));
    }

    /**
     * Keeps the node from founding a new cluster: it will probably start with unchanged settings, while its cluster
     * continues on other nodes.
     */
    private static void forbidFounding(Path directory) throws IOException {
        if (RemovedMark.isIn(directory)
                || (Files.exists(directory.resolve("meta")) && !NodeFiles.isOnlyNode(directory))) {
            new FoundingPermit(directory).withdraw();
        }
    }

    private static String nodeId(Path directory) throws IOException {
        try {
            return NodeIdentity.of(directory)
                    .map(identity -> String.valueOf(identity.nodeId()))
                    .orElse("ID");
        } catch (DamagedFileException e) {
            return "ID";
        }
    }

    private static void requireOtherNode(Path directory) {
        boolean alone;
        try {
            // Without a certificate, all nodes would seem to be down.
            var tls = NodeCertificates.read(directory);
            tls.requireCertificate();
            alone = RunningNodes.besides(OfflineNode.at(directory), tls).nodes().isEmpty();
        } catch (IOException | RuntimeException e) {
            LOG.atDebug().addKeyValue("reason", e.getMessage()).log("The members of the cluster can't be read");
            alone = NodeFiles.isOnlyNode(directory);
        }
        if (alone) {
            throw lastCopy(directory, "no other node of its cluster answers");
        }
    }

    /** Whether the node ever belonged to a cluster. Until then it has only the files in {@link #BEFORE_JOINING}. */
    private static boolean hasData(List<Path> content) {
        return content.stream().map(DirectoryReset::name).anyMatch(name -> !BEFORE_JOINING.contains(name));
    }

    private static boolean hasRecords(Path directory) throws IOException {
        var logs = directory.resolve("logs");
        if (!Files.isDirectory(logs)) {
            return false;
        }
        // The logs may be linked to another disk, which also has the files that earlier resets have kept.
        var root = logs.toRealPath();
        try (var files =
                Files.find(root, 4, (file, attributes) -> name(file).endsWith(".log") && attributes.size() > 0)) {
            return files.anyMatch(
                    file -> !DataDirectory.isPermanent(root.relativize(file).getName(0)));
        }
    }

    private static void requireOtherCopy(Path directory) throws IOException {
        String missing;
        try {
            var node = OfflineNode.at(directory);
            var others = RunningNodes.besides(node, NodeCertificates.read(directory));
            var groups = node.lastEntries().entrySet().stream()
                    .filter(log -> !others.haveAllOf(node.identity().epoch(), log.getKey(), log.getValue()))
                    .map(Map.Entry::getKey)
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
        throw lastCopy(directory, missing);
    }

    private static TakhinException lastCopy(Path directory, String missing) {
        return TakhinException.of(
                        ErrorCode.REFUSED, directory + " may have the last copy of acknowledged records: " + missing)
                .withHint(
                        !RemovedMark.isIn(directory) && NodeFiles.isOnlyNode(directory)
                                ? "it is the only node of its cluster. To add it to another one, rename the directory"
                                        + " and start the node with an empty one; takhin node restore-topic reads the"
                                        + " records from the renamed directory"
                                : "start the other nodes first; while one runs, --force keeps the files aside. To"
                                        + " discard the records, delete the directory yourself");
    }

    /**
     * Refuses a directory that has files, but none of a node. Must be called before the directory is locked, because
     * locking creates such a file.
     */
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
        return OWN.contains(name) || name.equals(RemovedMark.FILE) || name.startsWith(PendingRecovery.COPY_PREFIX);
    }

    private static String name(Path entry) {
        return DataDirectory.fileOf(entry);
    }

    private static List<Path> content(Path directory) throws IOException {
        var content = new ArrayList<Path>();
        try (var entries = Files.newDirectoryStream(directory, entry -> isOwn(name(entry)))) {
            for (var entry : entries) {
                if (!LogsVolume.isEmptyVolume(entry)) {
                    content.add(entry);
                }
            }
        }
        // The Raft logs are removed first: without them, a node does not start on the remains of an interrupted reset.
        content.sort(Comparator.comparing((Path entry) -> !entry.endsWith("raft"))
                .thenComparingInt(entry -> LAST.indexOf(name(entry))));
        return content;
    }
}
