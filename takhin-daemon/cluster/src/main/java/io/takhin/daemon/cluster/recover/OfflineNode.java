package io.takhin.daemon.cluster.recover;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.file.OfflineLog;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the directory of a stopped node says about its cluster. The caller has locked it.
 *
 * @param members the members in its metadata log
 * @param lastEntries the index of the last entry of each of its Raft logs, by the name of the Raft group
 */
public record OfflineNode(NodeIdentity identity, List<RaftMember> members, Map<String, Long> lastEntries) {

    /**
     * Reads a directory, whose node may have been removed.
     *
     * @throws TakhinException with NOT_FOUND if it has no cluster node
     */
    public static OfflineNode at(Path directory) throws IOException {
        var identity = NodeIdentity.of(directory)
                .filter(NodeIdentity::isFormed)
                .orElseThrow(
                        () -> TakhinException.of(ErrorCode.NOT_FOUND, directory + " has no data of a cluster node"));
        var hosted = HostedDataGroups.in(directory, identity.dataGroups()).open();
        var ids = new RaftGroupIds(identity.clusterId(), hosted, identity.epoch());
        var members = new ArrayList<RaftMember>();
        var lastEntries = new TreeMap<String, Long>();
        for (var id : ids.all().toList()) {
            var snapshot = ids.snapshots(directory, ids.name(id)).newest().map(Snapshot::at);
            var log = OfflineLog.read(
                    NodeVolumes.raft(directory).resolve(id.toString()),
                    ids.logId(id, identity.nodeId()),
                    snapshot.orElse(LogPosition.START));
            lastEntries.put(ids.name(id), log.end().index());
            if (id.equals(ids.metadata())) {
                members.addAll(log.voters());
                members.addAll(log.learners());
            }
        }
        return new OfflineNode(identity, members, lastEntries);
    }
}
