package io.takhin.raft.apply;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RatisForms;
import io.takhin.raft.file.RaftGroupSeed;
import io.takhin.raft.group.LocalSubmitter;
import io.takhin.raft.snapshot.Snapshot;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.util.Collection;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a {@link RaftGroupMachine} to Ratis. Applies entries one at a time, writes snapshots in the background, and
 * copies the leader's snapshot if the leader's log no longer has the entries that this replica needs.
 *
 * <p>The machine is total. An exception nevertheless, such as out of memory, is fatal: this replica alone would skip
 * the entry. The node is reported as failed, and Ratis stops the group.
 */
public final class RaftGroupStateMachine extends BaseStateMachine {

    /**
     * The collaborators.
     *
     * @param copies runs copies of leaders' snapshots, which can take hours
     */
    public record Parts(
            RaftGroupMachine machine,
            Snapshotter snapshotter,
            Executor copies,
            RaftGroupEvents events,
            AppliedState.Limits limits) {}

    private static final Logger LOG = LoggerFactory.getLogger(RaftGroupStateMachine.class);

    private final UUID id;
    private final RaftGroupMachine machine;
    private final Snapshotter snapshotter;
    private final Executor copies;
    private final RaftGroupEvents events;
    private final AppliedState state;
    private final LocalSubmitter submitter;
    private final AppliedIndex appliedIndex = new AppliedIndex();

    /** First index of the leader's log when a copy began that Ratis has not adopted yet, -1 for none. */
    private volatile long copiedFor = -1;

    /** The state machine of a group whose machine has loaded its newest snapshot. */
    public RaftGroupStateMachine(UUID id, Parts parts) {
        this.id = id;
        this.machine = parts.machine;
        this.snapshotter = parts.snapshotter;
        this.copies = parts.copies;
        this.events = parts.events;
        this.state = new AppliedState(parts.machine, snapshotter, parts.limits, System::nanoTime);
        this.submitter =
                new LocalSubmitter(RatisForms.group(id), () -> getServer().join());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle().startAndTransition(this::restart);
    }

    private void restart() {
        state.restart();
        appliedIndex.advance(state.last().index());
    }

    /** Lets callers wait for entries to be applied. */
    public AppliedIndex appliedIndex() {
        return appliedIndex;
    }

    public UUID id() {
        return id;
    }

    /** The group's name in messages and directory names. */
    public String name() {
        return snapshotter.group();
    }

    /** Appends entries to the log of this node's replica, which must lead. */
    public LocalSubmitter submitter() {
        return submitter;
    }

    /** The index of the last applied entry, -1 before the first. */
    public long lastApplied() {
        return state.last().index();
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return RatisForms.at(state.last());
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext context) {
        LogEntryProto entry = context.getLogEntry();
        try {
            var reply = state.apply(
                    new LogPosition(entry.getTerm(), entry.getIndex()),
                    entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
            appliedIndex.advance(entry.getIndex());
            return CompletableFuture.completedFuture(
                    reply.map(bytes -> Message.valueOf(UnsafeByteOperations.unsafeWrap(bytes)))
                            .orElse(Message.EMPTY));
        } catch (UnsupportedLevelException e) {
            var reason = "entry " + entry.getIndex() + " of Raft group " + snapshotter.group()
                    + " requires a newer release: " + e.getMessage();
            events.unsupported(reason);
            throw new CompletionException(reason, e);
        } catch (IOException | RuntimeException | Error e) {
            var what = "entry " + entry.getIndex() + " of " + snapshotter.group()
                    + " can't be applied; if it ends the node again after a restart, install a newer release";
            events.failed(id, what, e);
            throw new CompletionException(what, e);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        if (state.passed(new LogPosition(term, index))) {
            appliedIndex.advance(index);
        }
    }

    /** Starts to write a snapshot in the background if anything was applied since the last one. */
    public void snapshot() {
        state.snapshot();
    }

    /** Writes a snapshot; it is on disk on return. */
    public void snapshotNow() throws IOException {
        state.snapshotNow();
    }

    /**
     * Tries to recover offline parts of the group on this node, unless another node's snapshot is being copied. Blocks;
     * called by one thread at a time.
     */
    public void recover() throws IOException {
        if (state.isCopying()) {
            return;
        }
        machine.recover(history());
    }

    private AppliedHistory history() throws IOException {
        var division = getServer().join().getDivision(RatisForms.group(id));
        return new AppliedHistory(state, snapshotter, division.getRaftLog(), events.peers(id));
    }

    /** The position of the last entry in the log, or of the newest snapshot if that is later. */
    public LogPosition logEnd() throws IOException {
        var last = history().log().getLastEntryTermIndex();
        var applied = state.last();
        return last == null || last.getIndex() < applied.index()
                ? applied
                : new LogPosition(last.getTerm(), last.getIndex());
    }

    /**
     * Applies all entries in the log, committed or not. Only for a group that has lost its majority and is not used
     * again: this replica may differ from the others afterwards. Blocks.
     */
    public void applyUncommitted() throws IOException {
        state.applyAhead(history(), logEnd().index());
    }

    /**
     * Returns the index up to which Ratis may purge its log: that of the newest snapshot, or of one that a peer copies.
     */
    @Override
    public long takeSnapshot() {
        return snapshotter.releasableIndex();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return snapshotter
                .newest()
                .map(snapshot -> (SnapshotInfo) new PublishedSnapshot(RatisForms.at(snapshot.at())))
                .orElse(null);
    }

    @Override
    public CompletableFuture<TermIndex> notifyInstallSnapshotFromLeader(RoleInfoProto role, TermIndex firstInLog) {
        if (firstInLog.getIndex() <= 0 && firstInLog.getTerm() <= RaftGroupSeed.TERM) {
            // This replica is new, and the leader's log is complete: nothing to copy. A group that began in a later
            // term may have taken over records from another one, which only its snapshot leads to.
            return CompletableFuture.completedFuture(null);
        }
        var leader = role.getFollowerInfo().getLeaderInfo().getId();
        try {
            return CompletableFuture.supplyAsync(() -> copy(leader, firstInLog), copies);
        } catch (RejectedExecutionException e) {
            // Ratis accepts further notifications only after this future has failed.
            return CompletableFuture.failedFuture(e);
        }
    }

    private @Nullable TermIndex copy(RaftPeerProto leader, TermIndex firstInLog) {
        var source = events.source(id, RatisForms.member(ProtoUtils.toRaftPeer(leader)));
        if (firstInLog.getIndex() <= 0 && !hasSnapshot(source)) {
            return null;
        }
        try {
            var copied = state.install(source);
            copiedFor = firstInLog.getIndex();
            return RatisForms.at(copied);
        } catch (UnsupportedLevelException e) {
            events.unsupported("the leader's snapshot of Raft group " + snapshotter.group()
                    + " requires a newer release: " + e.getMessage());
            throw e;
        } catch (IOException e) {
            // The leader repeats its notification until the copy succeeds.
            LOG.atWarn()
                    .addKeyValue("group", id)
                    .addKeyValue("leader", leader.getId().toStringUtf8())
                    .setCause(e)
                    .log("The leader's snapshot can't be copied; the copy resumes with the leader's"
                            + " next notification");
            throw new CompletionException("the leader's snapshot can't be copied", e);
        }
    }

    /** Whether a leader has a snapshot that is newer than the state of this replica. */
    private boolean hasSnapshot(RaftGroupMachine.Source leader) {
        try {
            return Snapshot.read(leader.query(machine.snapshotQuery())).at().index() > lastApplied();
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("group", name()).setCause(e).log("The leader has no snapshot to copy");
            return false;
        }
    }

    /**
     * First index of the leader's log when a copy began that is complete but not adopted by Ratis.
     *
     * <p>Ratis adopts a copy when the leader notifies the follower a second time that its log starts later. A leader
     * that meanwhile interprets the follower's reply as a reason to continue with its log never sends that
     * notification, and the follower would refuse entries forever. So the node sends the notification to itself.
     */
    public OptionalLong unadopted() {
        long first = copiedFor;
        return first < 0 ? OptionalLong.empty() : OptionalLong.of(first);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() {
        if (getLifeCycleState() == LifeCycle.State.PAUSED) {
            getLifeCycle().transition(LifeCycle.State.STARTING);
            restart();
            copiedFor = -1;
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        // A linearizable read only waits here until earlier entries are applied; the caller then reads the image.
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Refuses requests of others than this node's submitter, which proposes only checked entries. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        var context = super.startTransaction(request);
        if (!submitter.isOwn(request)) {
            context.setException(new StateMachineException("entries are proposed by the leader itself", null, false));
        }
        return context;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext context) {
        submitter.appending(context.getClientRequest());
        return context;
    }

    @Override
    public void notifyLeaderReady() {
        events.leading(id);
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        events.following(id);
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        if (!member.getPeerId().equals(leader)) {
            events.following(id);
        }
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        events.failed(id, "the Raft log of " + snapshotter.group() + " can't be written", cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (allServer) {
            events.stopped(id);
        } else {
            // The only other cause: an election in which the node learned that it is not a member.
            events.excluded(id);
        }
    }
}
