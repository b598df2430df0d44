package io.takhin.daemon.cluster.verify;

import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashes;
import java.util.Map;

/**
 * The replicas of a Raft group that are being compared. Answers are keyed by node id, and omit each node that has
 * failed to answer once. Calls block.
 */
interface ComparedReplicas {

    /** The state of each replica at some time after it has applied an index. */
    Map<Integer, Applied> applied(long index);

    Map<Integer, Hashes> hashes(ReplicaQuery.Hash query);

    /** Whether no time is left for another round. */
    boolean isLate();
}
