package io.takhin.daemon.app.directory;

import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.Marker;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.security.NodeCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks and repairs the small files of a data directory at the start. The caller has locked the directory. */
public final class StateFiles {

    private static final Logger LOG = LoggerFactory.getLogger(StateFiles.class);

    /** The files that a node can't rebuild. */
    private static final List<String> ESSENTIAL =
            List.of(NodeIdentity.FILE, NodeFiles.PEERS, HostedDataGroups.FILE, RemovedMark.FILE);

    /** The files whose readers handle the loss of both copies. */
    private static final List<String> OTHERS = List.of(
            DirectoryFormat.FILE,
            LogsVolume.FILE,
            SecurityFiles.ENFORCED,
            SecurityFiles.PROVIDER_KEYS,
            "tls/" + NodeCertificates.IDENTITY,
            NodeCertificates.REQUIRED);

    private StateFiles() {}

    /**
     * Checks the files that a node can't rebuild, and changes nothing.
     *
     * @throws DamagedFileException if one has no intact copy, or if the Raft logs show that it is missing
     */
    public static void require(Path data) throws IOException {
        for (var name : ESSENTIAL) {
            var _ = Marker.at(data.resolve(name)).readPart();
        }
        var unexplained = raftGroups(data);
        var identity = NodeIdentity.of(data).orElse(null);
        // An interrupted conversion leaves Raft logs in the directory of a standalone node.
        if (identity == null && !unexplained.isEmpty() && !StandaloneFiles.hasMetadata(data)) {
            throw missing(data.resolve(NodeIdentity.FILE));
        }
        if (identity != null && !HostedDataGroups.hasChanged(data)) {
            // An interrupted recovery may have given some Raft groups their ids for the next epoch.
            Stream.concat(
                            Stream.of(identity.epoch()),
                            Stream.ofNullable(identity.pending()).map(PendingRecovery::epoch))
                    .flatMap(epoch -> new RaftGroupIds(identity.clusterId(), identity.dataGroups(), epoch).all())
                    .forEach(id -> unexplained.remove(id.toString()));
            if (!unexplained.isEmpty()) {
                throw missing(data.resolve(HostedDataGroups.FILE));
            }
        }
    }

    /** Rewrites each bad copy from the intact one. A failure is only logged, so that a node starts on a full disk. */
    public static void repair(Path data) {
        Stream.concat(ESSENTIAL.stream(), OTHERS.stream()).map(data::resolve).forEach(file -> {
            try {
                Marker.at(file)
                        .repair()
                        .ifPresent(repaired -> LOG.atWarn()
                                .addKeyValue("file", repaired)
                                .log("Repaired a missing, damaged or outdated file from its copy"));
            } catch (IOException e) {
                LOG.atWarn()
                        .addKeyValue("file", file)
                        .addKeyValue("reason", e.getMessage())
                        .log("Could not repair a file from its copy");
            }
        });
    }

    private static Set<String> raftGroups(Path data) throws IOException {
        var names = new HashSet<String>();
        if (Files.isDirectory(NodeVolumes.raft(data))) {
            try (var groups =
                    Files.newDirectoryStream(NodeVolumes.raft(data), "????????-????-????-????-????????????")) {
                groups.forEach(group -> names.add(String.valueOf(group.getFileName())));
            }
        }
        return names;
    }

    private static DamagedFileException missing(Path file) {
        return new DamagedFileException(file, "and its copy are missing, but the node has Raft logs that need them");
    }
}
