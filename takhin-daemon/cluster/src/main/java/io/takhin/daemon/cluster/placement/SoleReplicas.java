package io.takhin.daemon.cluster.placement;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.propose.Peers;
import java.io.IOException;

/**
 * Prevents a data group from shrinking to one replica before all records of that replica have been verified. Once the
 * other replicas have left, nothing could repair damage, and new replicas could not copy the damaged records.
 */
public record SoleReplicas(Peers peers) {

    /**
     * Requires that a member has verified its records for a change, and otherwise makes it start the verification.
     * Blocks for one request.
     *
     * @param occasion identifies the change, also across elections; not negative
     * @throws IOException until the verification is complete, and for as long as the replica is damaged
     */
    public void requireVerified(DataGroupMember group, int nodeId, long occasion) throws IOException {
        // A node that has yet to join copies only verified records.
        for (var member :
                group.members().stream().filter(each -> each.id() == nodeId).toList()) {
            var query = new ReplicaQuery.Verified(occasion);
            if (peers.source(group.id(), member).query(RecordJson.toBytes(query))[0] == 0) {
                throw new IOException("node " + nodeId + " has not verified all its records yet");
            }
        }
    }
}
