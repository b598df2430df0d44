package io.takhin.cli.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.file.DurableFiles;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.InitialSnapshots;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.storage.DiskLogStore;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import io.takhin.daemon.storage.config.StorageOptions;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.file.OfflineLog;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Skips the billions of entries and records that no test can wait for. */
final class OldDirectory {

    private OldDirectory() {}

    /**
     * Makes the Raft logs of a stopped only voter continue after the index {@code start}, and the partitions of an
     * empty topic at that offset. The node's snapshots must have the topic.
     */
    static void advance(Path data, RaftMember self, String topic, long start) throws IOException {
        var node = NodeIdentity.of(data).orElseThrow();
        var ids = new RaftGroupIds(node.clusterId(), node.dataGroups());
        var metadata = InitialSnapshots.metadata(data, ids);
        var partitions = metadata.topic(topic).orElseThrow().partitions().toList();
        try (var store =
                new DiskLogStore(StorageOptions.in(data.resolve("logs")), new KafkaTopicConfigRules(Map.of()))) {
            store.open(node.clusterId(), metadata.topics(), (_, _) -> {});
            for (var partition : partitions) {
                store.replica(partition).orElseThrow().resetTo(start);
            }
            assertEquals(Map.of(), store.flush(store.partitions()));
        }
        for (var id : ids.all().toList()) {
            var snapshots = ids.snapshots(data, ids.name(id));
            var newest = snapshots.newest().orElseThrow();
            var at = new LogPosition(newest.at().term(), start);
            snapshots.write(new Snapshot(
                    at, id.equals(ids.metadata()) ? newest.body() : startingAt(start, partitions, newest.body())));
            var log = data.resolve("raft").resolve(id.toString());
            DurableFiles.deleteTree(log);
            OfflineLog.create(log, ids.logId(id, self.id()), at)
                    .force(new RaftMembers(List.of(self), List.of(), Set.of()), List.of());
        }
    }

    private static byte[] startingAt(long offset, List<PartitionId> partitions, byte[] snapshot) {
        var image = RecordJson.read(snapshot, DataSnapshot.class, RecordJson.Unknown.REFUSE)
                .image();
        for (var partition : partitions.stream().filter(image::has).toList()) {
            image = image.with(partition, new PartitionState(offset, offset, Producers.NONE));
        }
        return RecordJson.toBytes(DataSnapshot.of(image));
    }
}
