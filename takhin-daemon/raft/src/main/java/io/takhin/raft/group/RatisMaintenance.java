package io.takhin.raft.group;

import io.takhin.common.Attempts;
import io.takhin.raft.apply.RaftGroupStateMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.NotificationProto;
import org.apache.ratis.proto.RaftProtos.RaftGroupIdProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Configurations;
import org.apache.ratis.server.impl.StateMachineUpdater;
import org.apache.ratis.server.impl.Votes;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.util.LifeCycle;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Maintains a replica of a Ratis server. */
final class RatisMaintenance implements ReplicaMaintenance {

    private static final Logger LOG = LoggerFactory.getLogger(RatisMaintenance.class);

    private final RatisNode node;
    private final RaftGroupId id;
    private final RaftGroupStateMachine states;
    private final AtomicLong calls = new AtomicLong();
    private final Attempts installs;
    private final Attempts recoveries;

    RatisMaintenance(RatisNode node, RaftGroupId id, RaftGroupStateMachine states) {
        this.node = node;
        this.id = id;
        this.states = states;
        this.installs = states.attempts("install the copied snapshot");
        this.recoveries = states.attempts("recover the offline replicas");
    }

    @Override
    public void purgeLog() {
        // A replica that is being added has no log to purge yet.
        running().ifPresent(StateMachineUpdater::requestPurge);
    }

    @Override
    public CompletableFuture<?> releaseLog() {
        return ((SegmentedRaftLog) node.division(id).getRaftLog()).release(states.takeSnapshot());
    }

    @Override
    public void installCopiedSnapshot() {
        var first = states.pendingInstall();
        if (first.isPresent() && installs.isDue()) {
            try {
                notifyInstall(first.getAsLong());
                installs.succeeded();
            } catch (IOException e) {
                installs.failed(e);
            }
        }
    }

    /**
     * Sends this node's own server the InstallSnapshot notification of a leader whose log starts at {@code firstIndex}.
     */
    private void notifyInstall(long firstIndex) throws IOException {
        var info = node.division(id).getInfo();
        var leader = info.getLeaderId();
        if (leader != null && !leader.equals(node.server().getId())) {
            var from = RaftRpcRequestProto.newBuilder()
                    .setRequestorId(leader.toByteString())
                    .setReplyId(node.server().getId().toByteString())
                    .setRaftGroupId(RaftGroupIdProto.newBuilder().setId(id.toByteString()))
                    .setCallId(calls.incrementAndGet());
            var first =
                    TermIndexProto.newBuilder().setTerm(info.getCurrentTerm()).setIndex(firstIndex);
            var _ = node.server()
                    .installSnapshot(InstallSnapshotRequestProto.newBuilder()
                            .setServerRequest(from)
                            .setLeaderTerm(info.getCurrentTerm())
                            .setNotification(NotificationProto.newBuilder().setFirstAvailableTermIndex(first))
                            .build());
        }
    }

    @Override
    public void recover() {
        try {
            if (recoveries.isDue()) {
                states.recover();
                recoveries.succeeded();
            }
        } catch (IOException e) {
            recoveries.failed(e);
        }
    }

    @Override
    public void writeVoteAgain() {
        try {
            Votes.writeAgain(node.division(id));
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("group", states.name()).setCause(e).log("The vote still can't be written");
        }
    }

    @Override
    public void expire() {
        states.submitter().failExpired();
        running().ifPresent(division -> {
            ((SegmentedRaftLog) division.getRaftLog()).evict();
            Configurations.forgetPurged(division);
        });
    }

    private Optional<RaftServer.Division> running() {
        return node.findDivision(id).filter(known -> known.getInfo().getLifeCycleState() == LifeCycle.State.RUNNING);
    }
}
