package io.takhin.daemon.direct;

import io.takhin.daemon.file.FreeSpace;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.metadata.ChronicleMetadataStore;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.RetentionLimit;
import io.takhin.daemon.port.metadata.MetadataStore;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.Map;

/** A backend on real storage, set up as in the daemon. */
final class DirectFixture {

    private DirectFixture() {}

    static DirectSettings settings() {
        return DirectSettings.of(() -> new ClusterView.Node(1, "", "localhost:9092", "localhost:7070", true, true));
    }

    static DirectSettings settings(FlushPolicy flush) {
        var usual = settings();
        return new DirectSettings(
                usual.self(),
                usual.clusterId(),
                usual.defaultPartitions(),
                flush,
                usual.reserveBytes(),
                usual.appendWorkers(),
                usual.readWorkers(),
                usual.queues(),
                usual.snapshotCommands(),
                usual.expiry());
    }

    static DirectBackend start(Path data, FlushPolicy flush, RecordedFaults faults) throws IOException {
        return start(data, settings(flush), realLogs(data), faults);
    }

    static DirectBackend start(Path data, DirectSettings settings, ReplicaStore logs, RecordedFaults faults)
            throws IOException {
        return DirectBackend.open(settings, ports(data, logs, faults), (done, total) -> {});
    }

    static DirectPorts ports(Path data, ReplicaStore logs, RecordedFaults faults) throws IOException {
        return ports(data, logs, rules(), faults);
    }

    static DirectPorts ports(Path data, ReplicaStore logs, KafkaTopicConfigRules rules, RecordedFaults faults)
            throws IOException {
        return new DirectPorts(
                logs,
                rules,
                store(data),
                FileCommandLog.open(data.resolve("meta").resolve("commands")),
                FreeSpace.of(data),
                faults,
                Clock.systemUTC(),
                PartitionCapacity.UNKNOWN,
                ProducerSnapshot.in(data),
                new StateLimit("producer-state", 1 << 30),
                RetentionLimit.NONE);
    }

    static MetadataStore store(Path data) throws IOException {
        return ChronicleMetadataStore.open(data.resolve("meta"));
    }

    static ReplicaStore realLogs(Path data) {
        return new DiskLogStore(
                StorageOptions.in(data.resolve("logs"))
                        .standalone(data.resolve("meta").resolve("offsets")),
                rules());
    }

    static KafkaTopicConfigRules rules() {
        return new KafkaTopicConfigRules(Map.of());
    }
}
