package io.takhin.daemon.cluster.apply;

import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.raft.LogPosition;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/** The initial state of a restored cluster: snapshots of its groups, from which the Raft logs continue. */
public final class InitialSnapshots {

    /** The log index of the snapshots; it is after the entries that a new log starts with. */
    public static final long INDEX = 1;

    private InitialSnapshots() {}

    /**
     * Writes the snapshots; they are on disk on return.
     *
     * @param directory the node's data directory
     * @param ids the cluster's groups
     * @param term the highest term in the state
     * @param metadata its topics
     * @param logs the logs of all partitions, flushed
     * @param producers the producer state of each partition
     */
    public static void write(
            Path directory,
            RaftGroupIds ids,
            long term,
            MetadataImage metadata,
            ReplicaStore logs,
            Map<PartitionId, Producers> producers)
            throws IOException {
        var at = new LogPosition(term, INDEX);
        for (var id : ids.data()) {
            var image = DataGroupImage.empty(ids.number(id)).at(metadata.featureLevel());
            for (var topic : metadata.topicsByName()) {
                if (topic.groups().contains(ids.number(id))) {
                    image = image.with(topic, at.index());
                }
            }
            for (var partition : image.partitions().toList()) {
                var log = logs.replica(partition).orElseThrow();
                image = image.with(
                        partition,
                        new PartitionState(
                                log.startOffset(), log.endOffset(), producers.getOrDefault(partition, Producers.NONE)));
            }
            var body = RecordJson.toBytes(DataSnapshot.of(image));
            ids.snapshots(directory, ids.name(id)).write(new Snapshot(at, body));
        }
        var content = MetadataGroup.Content.of(metadata);
        ids.snapshots(directory, RaftGroupIds.METADATA).write(new Snapshot(at, RecordJson.toBytes(content)));
    }

    /** Reads the metadata that {@link #write} has written. */
    public static MetadataImage metadata(Path directory, RaftGroupIds ids) throws IOException {
        var snapshots = ids.snapshots(directory, RaftGroupIds.METADATA);
        return MetadataGroup.imageOf(snapshots
                .newest()
                .orElseThrow(() -> new IOException(directory + " has no metadata"))
                .body());
    }
}
