package io.takhin.daemon.cluster.recover;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.placement.SurvivingLogs;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.RecoveryEpoch;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What a node reports to a recovery. It needs no leader for that.
 *
 * @param restarting whether it has stored its part in a recovery, and has not carried it out yet
 * @param serving whether it serves clients, with all topics of the data groups that it leads
 * @param voters the voters and standbys according to its metadata log
 * @param pollers the nodes that have requested its status lately, and so consider it a member
 * @param logs the end of each of its Raft logs, by the name of the Raft group
 * @param led the names of the Raft groups that it leads
 * @param groups the data groups in use, according to the end of its metadata log
 * @param damaged its replicas that are offline or known to be damaged, at most {@link #DAMAGED_MAX}
 */
record NodeSurvey(
        RaftMember node,
        RecoveryEpoch epoch,
        boolean restarting,
        boolean serving,
        List<RaftMember> voters,
        List<RaftMember> learners,
        List<RaftMember> pollers,
        Map<String, SurvivingLogs.Log> logs,
        List<String> led,
        List<Placed> groups,
        List<Replica> damaged) {

    static final int DAMAGED_MAX = 10_000;

    /**
     * A data group.
     *
     * @param partitions the number of its partitions, including those that it has yet to take from the data group that
     *     it replaces
     * @param handingOver whether the handover step in progress ends if this group is replaced: it is the source, or the
     *     target if the source is abandoned
     */
    record Placed(DataGroupPlacement placement, int partitions, boolean handingOver) {

        String name() {
            return RaftGroupIds.dataName(placement.group());
        }
    }

    /** A partition in a data group, with the name of its topic. */
    record Replica(int group, String topic, PartitionId id) {}

    int id() {
        return node.id();
    }

    Stream<RaftMember> members() {
        return Stream.concat(voters.stream(), learners.stream());
    }

    SurvivingLogs.Log metadata() {
        return Objects.requireNonNull(logs.get(RaftGroupIds.METADATA));
    }

    /** Whether the node is a voter or a standby, and not a learner, according to its own log. */
    boolean isVoter() {
        return voters.stream().anyMatch(voter -> voter.id() == id());
    }
}
