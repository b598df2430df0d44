package io.takhin.daemon.app;

import io.takhin.common.config.Configuration;
import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DamagedFileException;
import io.takhin.daemon.app.directory.LogsVolume;
import io.takhin.daemon.app.directory.StandaloneFiles;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.app.settings.LogOptions;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.direct.DirectBackend;
import io.takhin.daemon.direct.DirectPorts;
import io.takhin.daemon.direct.DirectSettings;
import io.takhin.daemon.direct.FileCommandLog;
import io.takhin.daemon.direct.FlushPolicy;
import io.takhin.daemon.direct.ProducerSnapshot;
import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.metadata.ChroniclePartitionTable;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.function.Supplier;

/** Creates the backend of a standalone node from the configuration. */
record DirectBootstrap(
        Configuration configuration,
        KafkaTopicConfigRules rules,
        NodeFaults faults,
        MemoryBudget memory,
        Supplier<ClusterView.Node> self,
        RetentionLimit retention) {
    @Limit(
            of = "Queued reads of a standalone node, and appends of each of its workers",
            value = "refused as overloaded")
    private static final int QUEUED_MAX = 10_000;

    @Limit(of = "Queued appends of a standalone node, in bytes", value = "refused as overloaded")
    private static final int QUEUED_BYTES_MAX = 64 << 20;

    /**
     * Opens the content of a data directory.
     *
     * @throws IOException if metadata or a log can't be opened; the message names it and the next step
     */
    Backend open(Path data, LogStore.Progress progress) throws IOException {
        refuseNodeOfCluster(data);
        var meta = data.resolve("meta");
        var disk = new LogsVolume(data).guard(FreeSpace.of(data), missing -> faults.fatal("partition logs", missing));
        var commands = FileCommandLog.open(StandaloneFiles.commands(data));
        // Every node logs its cluster id before it stores a record.
        if (commands.lastIndex() == 0 && Files.exists(StandaloneFiles.syncedOffsets(data))) {
            commands.close();
            throw new DamagedFileException(
                    StandaloneFiles.commands(data), "has lost all commands, which define the topics");
        }
        var store = ChronicleMetadataStore.open(meta);
        var logs = new DiskLogStore(
                LogOptions.of(configuration, data.resolve("logs"), memory)
                        .standalone(StandaloneFiles.syncedOffsets(data)),
                rules,
                ChroniclePartitionTable.open(meta),
                Clock.systemUTC());
        var ports = new DirectPorts(
                logs,
                rules,
                store,
                commands,
                disk,
                faults,
                Clock.systemUTC(),
                ProcessLimits.partitions(memory),
                ProducerSnapshot.in(data),
                memory.limit(MemoryShare.PRODUCER_STATE),
                retention);
        faults.watchLogs(logs);
        return DirectBackend.open(settings(), ports, progress);
    }

    /** Records written in standalone mode would make this node's data differ from that of the other nodes. */
    private static void refuseNodeOfCluster(Path data) throws IOException {
        var identity = NodeIdentity.of(data);
        if (identity.isPresent()) {
            throw TakhinException.of(
                            ErrorCode.CONFLICT,
                            data + " belongs to " + identity.get().describe())
                    .withHint("start it with --raft HOST:PORT, or choose another directory with --data-dir");
        }
    }

    private DirectSettings settings() {
        var storage = configuration.storage();

        var usual = DirectSettings.of(self);
        return new DirectSettings(
                self,
                configuration.node().clusterId(),
                configuration.topics().partitions(),
                switch (storage.flush()) {
                    case ALWAYS -> new FlushPolicy.Always();
                    case INTERVAL -> new FlushPolicy.Interval(storage.flushInterval());
                },
                storage.freeSpaceReserve().bytes(),
                usual.appendWorkers(),
                usual.readWorkers(),
                new DirectSettings.Queues(usual.queues().changesMax(), QUEUED_MAX, QUEUED_BYTES_MAX, QUEUED_MAX),
                usual.snapshotCommands(),
                new DirectSettings.Expiry(storage.retentionCheckInterval(), storage.producerIdExpiry()));
    }
}
