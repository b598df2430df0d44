package io.takhin.daemon.cluster.membership;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.propose.Peers;
import java.io.IOException;

/**
 * Keeps a data group from depending on one replica before all its records have been read. Nothing could repair its
 * damage once the other replicas have left, and new ones could not copy it.
 */
public record SoleReplicas(Peers peers) {

    /**
     * Requires that a member has verified its records for an occasion, and makes it start that otherwise. Blocks for
     * one request.
     *
     * @param occasion identifies the change, also across elections; not negative
     * @throws IOException until then, and for as long as it is damaged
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
