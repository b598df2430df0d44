package io.takhin.daemon.app;

import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.raft.snapshot.SnapshotDirectory;
import java.io.IOException;
import java.nio.file.Path;

/** Finds the snapshots in the data directory of a cluster node. */
public final class NodeSnapshots {

    private NodeSnapshots() {}

    /** The snapshots of the Raft group with this name. */
    public static SnapshotDirectory of(Path data, String group) throws IOException {
        var node = NodeIdentity.of(data).orElseThrow();
        return new RaftGroupIds(node.clusterId(), node.dataGroups()).snapshots(data, group);
    }
}
