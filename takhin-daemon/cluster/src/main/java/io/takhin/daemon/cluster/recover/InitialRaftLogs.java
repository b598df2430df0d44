package io.takhin.daemon.cluster.recover;

import io.takhin.daemon.cluster.apply.InitialSnapshots;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.file.OfflineLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Creates the Raft logs of a cluster whose groups start with existing state. Their first term is higher than that of
 * the state, so that leader epochs only increase: otherwise partition logs would count as damaged, and clients would
 * wait for a leader of the epoch they know.
 */
public final class InitialRaftLogs {

    private InitialRaftLogs() {}

    /**
     * Writes the logs; they are on disk on return.
     *
     * @param directory the node's data directory, without Raft logs
     * @param ids the cluster's groups
     * @param nodeId the only voter
     * @param address its address for peers
     * @param term the highest term in the groups' state
     */
    public static void write(Path directory, RaftGroupIds ids, int nodeId, String address, long term)
            throws IOException {
        var at = new LogPosition(term, InitialSnapshots.INDEX);
        for (var id : ids.all().toList()) {
            OfflineLog.create(NodeVolumes.raft(directory).resolve(id.toString()), ids.logId(id, nodeId), at)
                    .force(new RaftMembers(List.of(new RaftMember(nodeId, address)), List.of(), Set.of()), List.of());
        }
    }
}
