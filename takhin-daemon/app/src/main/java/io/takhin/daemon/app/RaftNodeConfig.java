package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.net.NodeTls;
import io.takhin.daemon.app.directory.StandaloneFiles;
import io.takhin.daemon.app.settings.DataGroups;
import io.takhin.daemon.app.settings.RaftAddresses;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Derives the settings of a cluster node from its configuration and its data directory. */
record RaftNodeConfig(Configuration configuration) {

    private static final Logger LOG = LoggerFactory.getLogger(RaftNodeConfig.class);

    /** Whether the node belongs to a cluster: according to the configuration, or to its directory. */
    static boolean isWanted(Configuration configuration, Path data) throws IOException {
        return NodeIdentity.of(data).isPresent() || isConfigured(configuration);
    }

    /** Whether the configuration is for a node of a cluster. */
    static boolean isConfigured(Configuration configuration) {
        return configuration.raft().enabled()
                || !configuration.raft().initialVoters().isEmpty()
                || !configuration.security().joinFile().isEmpty();
    }

    /** Checks the settings for a new data directory; throws with USAGE if they are invalid. */
    static void check(Configuration configuration) {
        if (isConfigured(configuration)) {
            var settings = new RaftNodeConfig(configuration);
            if (!settings.founders().isEmpty()) {
                RaftAddresses.checkNamed(configuration.node().id(), settings.founders());
            }
            var _ = settings.waitsAt();
        }
    }

    /** The options of the node with this directory. The cluster id is empty while it belongs to none. */
    RaftOptions options(Path data, NodeTls tls) throws IOException {
        var raft = configuration.raft();
        int id = configuration.node().id();
        var identity = NodeIdentity.of(data);
        // The voters stored in the directory take precedence over the configuration.
        var voters = identity.map(known -> RaftAddresses.voters(known.initialVoters()))
                .orElseGet(this::founders);
        if (identity.isEmpty()) {
            refuseStandaloneDirectory(data);
            if (!voters.isEmpty()) {
                RaftAddresses.checkNamed(id, voters);
            }
        } else if (!identity.get().belongsTo(id, configuration.node().clusterId())) {
            throw TakhinException.of(
                    ErrorCode.CONFLICT,
                    data + " belongs to " + identity.get().describe() + ", not to node " + id
                            + (configuration.node().clusterId().isEmpty()
                                    ? ""
                                    : " of cluster " + configuration.node().clusterId()));
        }
        if (identity.isPresent()
                && raft.initialVoters().size() > 1
                && voters.size() == 1
                && NodeFiles.isOnlyNode(data)) {
            LOG.atWarn()
                    .addKeyValue("directory", data)
                    .log("raft.initialVoters is ignored, because the data directory is a cluster of one node. If"
                            + " each of these nodes was restored from a backup, they are separate clusters: keep"
                            + " one, and add the others with empty directories by takhin add-voter");
        }
        return new RaftOptions(
                id,
                raft.listen().toString(),
                RaftAddresses.advertised(
                        raft, id, voters.isEmpty() ? voters() : voters, identity.isPresent() || onlyJoins()),
                identity.map(NodeIdentity::clusterId).orElse(""),
                !configuration.node().clusterId().isEmpty(),
                identity.map(NodeIdentity::dataGroups)
                        .orElseGet(() -> DataGroups.of(
                                raft, voters.size(), Runtime.getRuntime().availableProcessors())),
                voters,
                data,
                configuration.topics().replicationFactor(),
                configuration.topics().partitions(),
                tuning(),
                tls);
    }

    /**
     * Refuses the directory of a standalone node. Its topics are stored in another format; they would be ignored, and
     * the directory would contain both formats.
     */
    private static void refuseStandaloneDirectory(Path data) {
        if (StandaloneFiles.hasMetadata(data)) {
            throw TakhinException.of(ErrorCode.CONFLICT, data + " has topics of a standalone node")
                    .withHint("convert it with: takhin init --convert --data-dir " + data
                            + "; or start it without --raft, --initial-voters and raft.enabled");
        }
    }

    private RaftOptions.Tuning tuning() {
        var usual = RaftOptions.Tuning.DEFAULT;
        var storage = configuration.storage();
        return new RaftOptions.Tuning(
                configuration.raft().electionTimeout(),
                configuration.raft().electionTimeout().multipliedBy(2),
                usual.snapshotInterval(),
                usual.snapshotBytes(),
                atLeastASecond(storage.retentionCheckInterval()),
                storage.producerIdExpiry(),
                usual.segmentBytes(),
                usual.entriesKept(),
                configuration.raft().replaceAfter(),
                configuration.raft().copyBytesPerSecond().bytes(),
                RaftOptions.Waits.usual(configuration.raft().electionTimeout().multipliedBy(2)));
    }

    private static Duration atLeastASecond(Duration interval) {
        return interval.compareTo(Duration.ofSeconds(1)) < 0 ? Duration.ofSeconds(1) : interval;
    }

    /** The Raft address at which members can reach the waiting node. */
    String waitsAt() {
        return RaftAddresses.advertised(
                configuration.raft(), configuration.node().id(), voters(), onlyJoins());
    }

    /** The initial voters with which this node would found a cluster; empty if it waits to be added to one. */
    Map<Integer, String> founders() {
        return onlyJoins() ? Map.of() : voters();
    }

    /** Whether the configuration shows that the node's cluster exists, whatever the initial voters are. */
    boolean onlyJoins() {
        var security = configuration.security();
        return !security.joinFile().isEmpty()
                || !configuration.node().clusterId().isEmpty()
                || (!security.clusterKeyFile().isEmpty()
                        && !voters().containsKey(configuration.node().id()));
    }

    /** The Raft addresses of the configured initial voters, by id. */
    Map<Integer, String> voters() {
        return RaftAddresses.voters(configuration.raft().initialVoters());
    }
}
