package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.ClusterExaminePartitions;
import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeMakeVoter;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.member.NodeSetVoters;
import java.time.Duration;

/**
 * Operator requests for the cluster itself. Any node accepts them and makes the leaders carry them out.
 *
 * <p>All methods except {@link #leaders} and {@link #members} block up to the timeout. A refusal is a
 * {@link io.takhin.common.error.TakhinException} with the code of the admin API; a refused change or a dry run has
 * changed nothing. When a change returns, it is committed.
 */
public interface ClusterAdmin {

    /** The leaders known to this node. */
    LeaderShow.Reply leaders();

    /** The members known to this node. */
    NodeList.Reply members();

    /** Transfers leadership and waits until this node sees the new leader. */
    LeaderTransfer.Reply transfer(LeaderTransfer.Request request, Duration timeout);

    /** Adds a node. At the deadline the change is rolled back, or the node stays as a learner. */
    MembershipReply add(NodeAdd.Request request, Duration timeout);

    /** Makes a learner a voter. */
    MembershipReply promote(NodeMakeVoter.Request request, Duration timeout);

    /** Removes a node; refused if fewer live voters than a quorum would remain. */
    MembershipReply remove(NodeRemove.Request request, Duration timeout);

    /**
     * Changes the set of voters in single steps. After the deadline the leader continues, and repeating the request
     * waits for it.
     */
    MembershipReply setVoters(NodeSetVoters.Request request, Duration timeout);

    /** Drains or undrains a node. */
    NodeDrain.Reply drain(NodeDrain.Request request, Duration timeout);

    /** Compares the replicas of every Raft group. */
    ClusterVerify.Reply verify(Duration timeout);

    /** Raises the feature level; refused unless all nodes are reachable and support it. */
    ClusterUpgrade.Reply upgrade(ClusterUpgrade.Request request, Duration timeout);

    /** Starts or stops distributing replicas over the nodes. */
    ClusterBalance.Reply balance(ClusterBalance.Request request, Duration timeout);

    /**
     * Takes the next step to recover the Raft groups that have permanently lost their majority. It may restart this
     * node.
     */
    ClusterRecover.Reply recover(ClusterRecover.Request request, Duration timeout);

    /** Salvages a partition that has no intact replica. */
    ClusterRecoverPartition.Reply salvage(ClusterRecoverPartition.Request request, Duration timeout);

    /** Determines, for each requested partition, what a salvage would lose. */
    default ClusterExaminePartitions.Reply examine(ClusterExaminePartitions.Request request, Duration timeout) {
        return ClusterExaminePartitions.Reply.of(request, each -> salvage(each, timeout));
    }

    /** Makes nodes write snapshots of what they have applied; failures are part of the reply. */
    SnapshotCreate.Reply snapshot(SnapshotCreate.Request request, Duration timeout);
}
