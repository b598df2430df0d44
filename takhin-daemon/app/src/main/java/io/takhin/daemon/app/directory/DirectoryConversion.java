package io.takhin.daemon.app.directory;

import io.takhin.common.config.Configuration;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.app.settings.DataGroups;
import io.takhin.daemon.app.settings.LogOptions;
import io.takhin.daemon.cluster.apply.InitialSnapshots;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.recover.InitialRaftLogs;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicDistribution;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.direct.CommandLogEnd;
import io.takhin.daemon.direct.CommandReplay;
import io.takhin.daemon.direct.ProducerSnapshot;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Converts the data directory of a standalone node to that of a cluster's only voter. The partition logs stay in place;
 * Raft logs and snapshots with the state of the command log are written next to them.
 *
 * <p>Writing {@code node.json} commits the conversion. Until then the directory can be started standalone. A conversion
 * that was interrupted at any step can be repeated. A damaged partition log stays as it is, for {@code takhin recover}.
 *
 * @param data the directory, which this process has locked
 * @param reached called after each step
 */
record DirectoryConversion(Configuration configuration, Path data, Consumer<Step> reached) {

    /** Leader epochs are 0 on a standalone node; the first Raft leader has the term after this one. */
    private static final long TERM = 1;

    /** The steps of a conversion. Each is durable when it is reported. */
    enum Step {
        /** The partition logs are recovered and flushed. */
        LOGS_RECOVERED,
        /** The snapshots of all Raft groups are written. */
        SNAPSHOTS_WRITTEN,
        /** The Raft logs are written. */
        RAFT_LOGS_WRITTEN,
        /** {@code node.json} is written. */
        IDENTITY_WRITTEN,
        /** The command log is deleted. */
        COMMANDS_DELETED
    }

    /**
     * The result.
     *
     * @param clusterId the cluster's id, which does not change
     * @param topics the number of topics
     */
    record Converted(String clusterId, int topics) {}

    /**
     * Checks the directory without changing it.
     *
     * @param wanted the cluster's id, empty for any
     * @throws TakhinException with CONFLICT if the directory has another id
     */
    Converted check(String wanted) throws IOException {
        var image = image(StandaloneFiles.commands(data), wanted);
        return new Converted(image.clusterId(), topicCount(image));
    }

    /**
     * Converts the directory. Durable on return.
     *
     * @param wanted the cluster's id, empty for any
     * @param address the node's Raft address, HOST:PORT
     * @throws IOException if a log can't be opened or written; the node can still be started standalone
     */
    Converted run(String wanted, String address) throws IOException {
        DurableFiles.deleteTree(data.resolve("snapshots"));
        RaftVolume.clear(data);
        RaftVolume.link(data, configuration.raft().dir());
        var image = image(StandaloneFiles.commands(data), wanted);
        int id = configuration.node().id();
        var ids = new RaftGroupIds(image.clusterId(), image.dataGroups());
        var rules = LogOptions.rules(configuration);
        rules.useDefaultsIn(image.control());
        var store = new DiskLogStore(
                StorageOptions.in(data.resolve("logs")).standalone(StandaloneFiles.syncedOffsets(data)), rules);
        try (store) {
            store.open(image.clusterId(), image.topics(), (_, _) -> {});
            store.moveOrphansToTrash();
            var producers = recover(store);
            reached.accept(Step.LOGS_RECOVERED);
            InitialSnapshots.write(data, ids, TERM, image, store, producers);
            reached.accept(Step.SNAPSHOTS_WRITTEN);
        }
        InitialRaftLogs.write(data, ids, id, address, TERM);
        DurableFiles.syncDirectory(data);
        reached.accept(Step.RAFT_LOGS_WRITTEN);
        NodeIdentity.onlyVoter(id, image.clusterId(), image.dataGroups(), address)
                .write(data);
        reached.accept(Step.IDENTITY_WRITTEN);
        finish();
        return new Converted(image.clusterId(), topicCount(image));
    }

    /** Deletes the command log, the synced offsets and the snapshot of the producers, which a cluster does not use. */
    void finish() throws IOException {
        DurableFiles.delete(ProducerSnapshot.in(data).file());
        DurableFiles.delete(StandaloneFiles.syncedOffsets(data));
        DurableFiles.delete(new CommandLogEnd(StandaloneFiles.commands(data)).file());
        DurableFiles.deleteTree(StandaloneFiles.commands(data));
        reached.accept(Step.COMMANDS_DELETED);
    }

    private Map<PartitionId, Producers> recover(DiskLogStore store) throws IOException {
        for (var partition : store.partitions()) {
            var log = store.replica(partition).orElseThrow();
            // A damaged log may be impossible to open. It keeps its offsets, so the cluster finds the damage again.
            if (log.damage().isEmpty()) {
                log.flush();
                log.advanceHighWatermark(log.endOffset());
            }
        }
        var producers = new HashMap<PartitionId, Producers>();
        ProducerSnapshot.in(data)
                .recover(store, System.currentTimeMillis())
                .forEach((partition, state) -> producers.put(partition, state.producers()));
        return producers;
    }

    private MetadataImage image(Path commands, String wanted) throws IOException {
        var image = CommandReplay.image(commands);
        int groups = DataGroups.of(configuration.raft(), 1, Runtime.getRuntime().availableProcessors());
        if (image.dataGroups() == 0) {
            // Every node logs its cluster id before it stores a record.
            if (Files.exists(StandaloneFiles.syncedOffsets(data))) {
                throw new DamagedFileException(commands, "has lost all commands, which define the topics");
            }
            // The node stopped before it stored a cluster id.
            var id = wanted.isEmpty() ? new IdSource().draw().toString() : wanted;
            return image.with(new MetadataEvent.ClusterFormatted(id, groups));
        }
        if (!wanted.isEmpty() && !wanted.equals(image.clusterId())) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT, data + " has the cluster id " + image.clusterId() + ", not " + wanted)
                    .withHint("a conversion does not change the cluster id");
        }
        return TopicDistribution.redistributed(image, groups);
    }

    private static int topicCount(MetadataImage image) {
        return TopicNames.count(image.topicsByName().stream().map(TopicState::name));
    }
}
