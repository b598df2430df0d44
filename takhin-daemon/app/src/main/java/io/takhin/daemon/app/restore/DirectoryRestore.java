package io.takhin.daemon.app.restore;

import io.takhin.common.admin.cluster.NodeConfig;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.backup.BackupInput;
import io.takhin.common.backup.BackupMetadata;
import io.takhin.common.config.ConfigLoader;
import io.takhin.common.config.ConfigSources;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.app.directory.DataDirectory;
import io.takhin.daemon.app.directory.DirectoryOwner;
import io.takhin.daemon.app.directory.LogsVolume;
import io.takhin.daemon.app.directory.RaftVolume;
import io.takhin.daemon.app.logging.DaemonLog;
import io.takhin.daemon.app.settings.DataGroups;
import io.takhin.daemon.cluster.apply.InitialSnapshots;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.recover.InitialRaftLogs;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.metadata.Generations;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataEvent;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.security.SecurityChange;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.SaltSecret;
import io.takhin.daemon.port.log.OfflineCause;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.daemon.tls.NodeName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Restores a restore point to an empty directory, which becomes the data directory of the first node of a new cluster.
 * The cluster gets a new id, so that it can't be confused with the original. {@code node.json} is written last. A
 * damaged backup leaves the directory empty; after an interruption, the next attempt continues.
 */
public final class DirectoryRestore {

    private DirectoryRestore() {}

    /**
     * The node for the directory.
     *
     * @param raft its address for peers, {@code HOST:PORT}
     * @param dataGroups the number of data groups that the new cluster starts with
     * @param raftDir the directory for its Raft log, empty for the data directory
     */
    public record Node(int id, String raft, int dataGroups, String raftDir) {

        /**
         * A node with {@code raft.dataGroups} and {@code raft.dir} of its configuration.
         *
         * @param config its configuration file
         * @param environment the environment, of which {@code TAKHIN_*} is used
         * @throws TakhinException with USAGE if the configuration is invalid
         */
        public static Node of(int id, String raft, Optional<Path> config, Map<String, String> environment) {
            var flags = Map.of("--id", String.valueOf(id), "--raft", raft);
            var configuration = ConfigLoader.load(new ConfigSources(config.orElse(null), false, flags, environment))
                    .configuration();
            int cores = Runtime.getRuntime().availableProcessors();
            return new Node(
                    id,
                    raft,
                    DataGroups.of(configuration.raft(), 1, cores),
                    configuration.raft().dir());
        }
    }

    /**
     * The result.
     *
     * @param bytes the size of the restored batches
     */
    public record Restored(String clusterId, long bytes) {}

    /**
     * Checks that a directory is missing, or belongs to this user and is empty or has only an interrupted restore.
     *
     * @throws TakhinException with REFUSED if it is not
     */
    public static void requireEmpty(Path directory) throws IOException {
        DirectoryOwner.require(directory, "backup restore");
        if (Files.exists(directory)) {
            var logs = NodeVolumes.logs(directory);
            boolean hasEmptyVolume = LogsVolume.isEmptyVolume(logs);
            try (var entries = Files.list(directory)) {
                var other = entries.filter(
                                entry -> !DataDirectory.isPermanent(entry) && !(hasEmptyVolume && entry.equals(logs)))
                        .findFirst();
                if (other.isPresent() && !UnfinishedRestore.isIn(directory)) {
                    throw TakhinException.of(
                                    ErrorCode.REFUSED,
                                    directory + " is not empty: it contains "
                                            + other.get().getFileName())
                            .withHint("choose a new directory with --data-dir");
                }
            }
        }
    }

    /**
     * Restores a restore point. If the process exited during an earlier attempt, the records in the logs are kept.
     *
     * @param progress called after each object with the number of bytes of batches read so far
     * @throws TakhinException with REFUSED if the directory is not empty, CONFLICT if a process uses it, BAD_DATA if
     *     the backup is damaged; the directory is empty then
     * @throws IOException if the backup can't be read or the directory can't be written; the next attempt continues, as
     *     after a TakhinException with STORAGE for a full disk
     */
    public static Restored restore(Path path, Node node, BackupInput input, LongConsumer progress) throws IOException {
        return restore(path, node, input, _ -> {}, progress);
    }

    /** Restores a restore point, and passes all batches to {@code observer}. */
    static Restored restore(
            Path path, Node node, BackupInput input, Consumer<BackupInput.Batches> observer, LongConsumer progress)
            throws IOException {
        requireEmpty(path);
        DaemonLog.hold();
        try (var directory = DataDirectory.take(path)) {
            var cluster = UnfinishedRestore.begin(directory.path(), input);
            directory.linkRaftLog(node.raftDir());
            try {
                return fill(directory.path(), cluster, node, input, observer, progress);
            } catch (TakhinException e) {
                if (e.error().code() == ErrorCode.BAD_DATA) {
                    empty(directory.path());
                }
                throw e;
            }
        } catch (IOException e) {
            if (OfflineCause.of(e) != OfflineCause.DISK_FULL) {
                throw e;
            }
            throw TakhinException.of(ErrorCode.STORAGE, "the disk of " + path + " is full", e)
                    .withHint("free some space and run the same command again: it continues");
        }
    }

    /** Checks the metadata and reads all records as {@link #restore} would, but writes nothing. */
    public static Restored dryRun(Node node, BackupInput input, LongConsumer progress) throws IOException {
        var _ = metadata(new IdSource().draw().toString(), node, input.point().metadata(), List.of());
        long bytes = 0;
        for (var read = input.next(); read.isPresent(); read = input.next()) {
            bytes += read.get().batches().remaining();
            progress.accept(bytes);
        }
        return new Restored("", bytes);
    }

    /** The topic defaults of the saved cluster, by topic config name. */
    public static Map<String, String> topicDefaults(BackupMetadata saved) {
        return new KafkaTopicConfigRules(Map.of())
                .topicDefaults(saved.configs().stream()
                        .filter(config -> config.node().equals(ClusterControl.ALL_NODES))
                        .collect(Collectors.toMap(NodeConfig::name, NodeConfig::value)));
    }

    /** The topics whose newest record has passed its retention time by a given time, once all records were read. */
    public static List<String> expiredTopics(BackupInput input, long nowMs) {
        var point = input.point();
        var rules = new KafkaTopicConfigRules(Map.of());
        var defaults = new HashMap<>(topicDefaults(point.metadata()));
        rules.effective(Map.of()).forEach(config -> defaults.putIfAbsent(config.name(), config.value()));
        return point.metadata().topics().stream()
                .filter(topic -> {
                    var configs = new HashMap<>(defaults);
                    configs.putAll(topic.configs());
                    long retentionMs = Long.parseLong(
                            configs.getOrDefault("retention.ms", "-1").trim());
                    return configs.getOrDefault("cleanup.policy", "").contains("delete")
                            && retentionMs >= 0
                            && input.newestMs(topic.name())
                                    .filter(ms -> ms >= 0 && retentionMs < nowMs - ms)
                                    .isPresent();
                })
                .map(TopicDefinition::name)
                .toList();
    }

    private static Restored fill(
            Path directory,
            String cluster,
            Node node,
            BackupInput input,
            Consumer<BackupInput.Batches> observer,
            LongConsumer progress)
            throws IOException {
        var ids = new RaftGroupIds(cluster, node.dataGroups());
        var saved = input.point().metadata();
        var image = metadata(
                cluster, node, saved, RestoredSecurity.install(directory, new NodeName(cluster, node.id()), saved));
        long bytes;
        try (var store = logs(directory)) {
            store.open(cluster, image.topics(), (_, _) -> {});

            var records = new RestoredRecords(input, image, store);
            bytes = records.fill(observer, progress);
            image = image.with(List.of(new MetadataEvent.ProducerIdsAllocated(
                    records.nextProducerId(), MetadataMachine.PRODUCER_IDS_SKIPPED)));
            image = MetadataIndex.restoredAfter(image, records.term());
            InitialSnapshots.write(directory, ids, records.term(), image, store, records.producers());
            InitialRaftLogs.write(directory, ids, node.id(), node.raft(), records.term());
        }
        NodeIdentity.onlyVoter(node.id(), cluster, node.dataGroups(), node.raft())
                .write(directory);
        UnfinishedRestore.end(directory);
        return new Restored(cluster, bytes);
    }

    /** The logs of a data directory, not yet opened. */
    static DiskLogStore logs(Path directory) {
        return new DiskLogStore(StorageOptions.in(directory.resolve("logs")), new KafkaTopicConfigRules(Map.of()));
    }

    /** The metadata of the new cluster, decided by the same rules as in a running one. */
    private static MetadataImage metadata(
            String cluster, Node node, BackupMetadata saved, List<SecurityChange> protection) {
        var image = accepted(MetadataImage.EMPTY, new MetadataCommand.FormatCluster(cluster, node.dataGroups()));
        image = accepted(image, new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        for (var change : Stream.of(RestoredSecurity.users(saved), protection, RestoredSecurity.access(saved))
                .flatMap(List::stream)
                .toList()) {
            image = accepted(image, new MetadataCommand.ChangeSecurity(change, SaltSecret.draw()));
        }
        for (var config : saved.configs()) {
            image = accepted(
                    image,
                    new MetadataCommand.AlterNodeConfigs(
                            config.node(), Map.of(config.name(), config.value()), List.of()));
        }
        for (var requester : saved.requesters()) {
            image = accepted(
                    image,
                    new MetadataCommand.AlterConsumerGroupConfigs(
                            requester.group(), Map.of(), List.of(), List.of(requester)));
        }
        for (var topic : saved.topics()) {
            image = accepted(
                    image,
                    new MetadataCommand.CreateTopic(
                            TopicId.parse(topic.id()),
                            topic.name(),
                            topic.partitions(),
                            topic.replicationFactor(),
                            topic.configs(),
                            topic.createdAtMs(),
                            topic.assignment() == null ? null : new ReplicaAssignment(topic.assignment())));
            image = topic.recoveries() == null ? image : withRecoveries(image, topic);
        }
        return image;
    }

    /** Adds a topic's recoveries to the image, because the saved offsets of consumer groups may predate them. */
    private static MetadataImage withRecoveries(MetadataImage image, TopicDefinition saved) {
        var topic = image.topic(saved.name()).orElseThrow();
        var generations = Generations.of(topic.groups(), number -> new Generation(0, 0, saved.recoveriesOf(number)));
        return image.with(List.of(new MetadataEvent.PartitionsHandedOver(topic.id(), topic.groups(), generations)));
    }

    private static MetadataImage accepted(MetadataImage image, MetadataCommand command) {
        return switch (MetadataMachine.decide(image, command)) {
            case Decision.Accepted(var events) -> image.with(events);
            case Decision.Rejected(var rejection) ->
                throw TakhinException.of(ErrorCode.BAD_DATA, "the backup is inconsistent: " + rejection.message());
        };
    }

    private static void empty(Path directory) throws IOException {
        RaftVolume.clear(directory);
        try (var entries = Files.list(directory)) {
            for (var entry : entries.toList()) {
                if (!DataDirectory.isPermanent(entry)) {
                    LogsVolume.deleteEntry(entry);
                }
            }
        }
        DurableFiles.syncDirectory(directory);
    }
}
