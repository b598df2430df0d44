package io.takhin.raft.apply;

import io.takhin.common.Attempts;
import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import io.takhin.raft.group.LocalSubmitter;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.LongSupplier;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.impl.Proposals;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adapts a {@link RaftGroupMachine} to Ratis's {@code StateMachine}. There is one instance for each Raft group on a
 * node. It applies committed entries, takes and installs snapshots, and passes changes of leadership on to
 * {@link RaftGroupEvents}.
 *
 * <p><b>Applying.</b> Ratis calls {@link #apply(LogEntryProto)} on one thread, in log order. The machine turns every
 * entry, also an invalid one, into a reply that is the same on all replicas. So an exception means a local failure,
 * such as running out of memory. Continuing would skip the entry on this replica alone, so the failure is reported as
 * fatal for the node. An entry of a newer feature level stops the replica as well, but is reported as unsupported. Only
 * {@link #applyUncommitted} applies entries that may not be committed, when a Raft group is replaced after the loss of
 * its majority.
 *
 * <p><b>Taking snapshots.</b> Ratis never triggers one. {@link AppliedState} captures the state between two entries,
 * and the {@link Snapshotter} writes it in the background. Only afterwards does {@code ReplicaMaintenance.purgeLog}
 * make Ratis call {@link #takeSnapshot}, which despite its name writes nothing: it returns the index up to which the
 * log may be purged. So the log is never purged beyond a snapshot that is on disk.
 *
 * <p><b>Installing snapshots.</b> When a follower needs entries that the leader has purged, the leader sends no data,
 * only a notification. The follower then fetches the leader's snapshot and the records that it refers to, on a separate
 * executor, because that can take hours. No entries are applied during the copy, but some may be between its end and
 * the moment at which Ratis registers the snapshot. The leader repeats the notification until the copy is complete, and
 * each attempt resumes the previous one. Ratis then calls {@link #pause} and {@link #reinitialize}, and continues with
 * the entry after the snapshot. {@link #pendingInstall} describes a case in which Ratis misses the completion.
 *
 * <p><b>Proposals.</b> Only this node's {@link LocalSubmitter} may append entries, so nothing reaches the log that the
 * leader has not checked. The submitter gets the reply to each of its entries, and learns when the leadership ends.
 */
public final class RaftGroupStateMachine extends BaseStateMachine implements Proposals.Applier {

    /**
     * What a state machine is built from: the machine that it adapts, the writer of its snapshots, and the receiver of
     * its events.
     *
     * @param copies runs copies of leaders' snapshots, which can take hours
     * @param nanoTime the monotonic clock that makes snapshots due
     */
    public record Parts(
            RaftGroupMachine machine,
            Snapshotter snapshotter,
            Executor copies,
            RaftGroupEvents events,
            AppliedState.Limits limits,
            LongSupplier nanoTime) {}

    private static final Logger LOG = LoggerFactory.getLogger(RaftGroupStateMachine.class);

    private final UUID id;
    private final RaftGroupMachine machine;
    private final Snapshotter snapshotter;
    private final Executor copies;
    private final RaftGroupEvents events;
    private final Attempts copyAttempts;
    private final AppliedState state;
    private final LocalSubmitter submitter;
    private final AppliedIndex appliedIndex = new AppliedIndex();
    private final CompletableFuture<RaftLogReader> log = new CompletableFuture<>();

    /**
     * The first index in the leader's log, as given in the notification that started the last completed snapshot copy;
     * -1 if there is none, or once Ratis has registered that snapshot. See {@link #pendingInstall}.
     */
    private volatile long pendingInstallIndex = -1;

    /** Creates the state machine of a Raft group. Callers must have loaded the newest snapshot into the machine. */
    public RaftGroupStateMachine(UUID id, Parts parts) {
        this.id = id;
        this.machine = parts.machine;
        this.snapshotter = parts.snapshotter;
        this.copies = parts.copies;
        this.events = parts.events;
        this.copyAttempts = events.attempts(id, "copy the leader's snapshot");
        this.state = new AppliedState(parts.machine, snapshotter, parts.limits, parts.nanoTime);
        this.submitter =
                new LocalSubmitter(RatisForms.group(id), () -> getServer().join());
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage storage) throws IOException {
        super.initialize(server, group, storage);
        getLifeCycle().startAndTransition(() -> open(new RatisLogReader(server, group)));
    }

    /** Prepares for the entries of this log that follow the newest snapshot. The Raft server calls it once. */
    public void open(RaftLogReader entries) {
        log.complete(entries);
        restart();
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

    /** The Raft group's name in messages and directory names. */
    public String name() {
        return snapshotter.group();
    }

    /**
     * Returns the submitter through which entries are proposed. It accepts them only while this replica is the leader.
     */
    public LocalSubmitter submitter() {
        return submitter;
    }

    /** The index of the last applied entry, -1 before the first. */
    public long lastApplied() {
        return state.last().index();
    }

    /** See {@link AppliedState#exclusively}. */
    public void betweenEntries(RaftGroupMachine.Step step) throws IOException {
        state.exclusively(step);
    }

    @Override
    public TermIndex getLastAppliedTermIndex() {
        return RatisForms.at(state.last());
    }

    @Override
    public void apply(LogEntryProto entry) {
        var content = entry.getStateMachineLogEntry();
        snapshotter.committed(entry);
        var reply = apply(
                new LogPosition(entry.getTerm(), entry.getIndex()),
                content.getLogData().asReadOnlyByteBuffer());
        submitter.applied(content, reply.orElseGet(() -> new byte[0]));
    }

    /**
     * Applies a committed entry and returns the reply; empty if the state already includes the entry, or is final. The
     * Raft server calls it on one thread, in log order.
     *
     * @throws CompletionException if this replica can't continue, which has been reported to {@link RaftGroupEvents}
     */
    public Optional<byte[]> apply(LogPosition at, ByteBuffer entry) {
        try {
            var reply = state.apply(at, entry);
            appliedIndex.advance(at.index());
            return reply;
        } catch (UnsupportedLevelException e) {
            var reason = "entry " + at.index() + " of Raft group " + snapshotter.group() + " requires a newer release: "
                    + e.getMessage();
            events.unsupported(reason);
            throw new CompletionException(reason, e);
        } catch (IOException | RuntimeException | Error e) {
            var what = "entry " + at.index() + " of " + snapshotter.group()
                    + " can't be applied; if the node exits again after a restart, install a newer release";
            events.failed(id, what, e);
            throw new CompletionException(what, e);
        }
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        var at = new LogPosition(term, index);
        snapshotter.committed(at);
        if (state.passed(at)) {
            appliedIndex.advance(index);
        }
    }

    /** Starts to write a snapshot in the background if anything was applied since the last one. */
    public void snapshot() {
        state.snapshot();
    }

    /** See {@link AppliedState#snapshotNow}. */
    public void snapshotNow() throws IOException {
        state.snapshotNow();
    }

    /**
     * Lets the machine try to recover the parts of its state that have failed on this node, such as offline partition
     * logs. Does nothing while a snapshot is being installed. Blocks; called by one thread at a time.
     */
    public void recover() throws IOException {
        if (state.isCopying()) {
            return;
        }
        machine.recover(history());
    }

    /** Tracks the attempts of a background task of this Raft group. */
    public Attempts attempts(String task) {
        return events.attempts(id, task);
    }

    private AppliedHistory history() {
        return new AppliedHistory(state, snapshotter, log.join(), events.peers(id));
    }

    /** The position of the last entry in the log, or of the newest snapshot if that is later. */
    public LogPosition logEnd() throws IOException {
        var applied = state.last();
        return log.join().last().filter(last -> last.index() >= applied.index()).orElse(applied);
    }

    /** Receives entries in log order. */
    @FunctionalInterface
    public interface EntryReader {

        /** Takes the entry at an index. */
        void read(long index, RaftGroupMachine.Entry entry);
    }

    /**
     * Shows what {@link #applyUncommitted} would apply, without changing the state. Passes the entries after the last
     * applied one to a reader, up to the first that has several parts. No entry is applied between {@code begin} and
     * the return. Blocks.
     *
     * @throws IOException if the log can't be read, or a snapshot is being copied
     */
    public void readUnapplied(Runnable begin, EntryReader reader) throws IOException {
        state.exclusively(() -> {
            begin.run();
            for (long index = lastApplied() + 1, last = logEnd().index(); index <= last; index++) {
                var entry = log.join().entry(index);
                if (entry.isPresent() && EntryParts.isPart(entry.get().bytes())) {
                    return;
                }
                if (entry.isPresent()) {
                    reader.read(index, entry.get());
                }
            }
        });
    }

    /**
     * Applies all entries in the log, committed or not, and none after them. Callers may use this only for a Raft group
     * that has permanently lost its majority and is being replaced, because this replica may diverge from the others.
     * Blocks.
     */
    public void applyUncommitted() throws IOException {
        state.applyAhead(history(), logEnd().index());
    }

    /**
     * Returns the index up to which Ratis may purge its log: the index of the newest snapshot, or of an older snapshot
     * while a follower is installing it, because the follower will need the entries after it.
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
        var leader = RatisForms.member(
                ProtoUtils.toRaftPeer(role.getFollowerInfo().getLeaderInfo().getId()));
        return install(leader, new LogPosition(firstInLog.getTerm(), firstInLog.getIndex()))
                .thenApply(copied -> copied.map(RatisForms::at).orElse(null));
    }

    /**
     * Copies the snapshot of a leader whose log starts at {@code firstInLog}, and the records that it refers to.
     * Completes with the position of the snapshot, or empty if this replica needs only the leader's log. Does not
     * block.
     */
    public CompletableFuture<Optional<LogPosition>> install(RaftMember leader, LogPosition firstInLog) {
        try {
            return CompletableFuture.supplyAsync(() -> copy(leader, firstInLog), copies);
        } catch (RejectedExecutionException e) {
            // Ratis accepts further notifications only after this future has failed.
            return CompletableFuture.failedFuture(e);
        }
    }

    private Optional<LogPosition> copy(RaftMember leader, LogPosition firstInLog) {
        var source = events.source(id, leader);
        if (firstInLog.index() <= 0 && !hasSnapshot(source)) {
            // The leader's log is complete. Records that a data group has taken over from another are only in a
            // snapshot, so the log suffices if the leader has no snapshot newer than this replica's state.
            return Optional.empty();
        }
        try {
            var copied =
                    state.install(source, snapshot -> log.join().requireConsistent(snapshot, snapshotter.termStarts()));
            pendingInstallIndex = firstInLog.index();
            copyAttempts.succeeded();
            return Optional.of(copied);
        } catch (UnsupportedLevelException e) {
            events.unsupported("the leader's snapshot of Raft group " + snapshotter.group()
                    + " requires a newer release: " + e.getMessage());
            throw e;
        } catch (IOException e) {
            // The leader repeats its notification until the copy succeeds.
            copyAttempts.failed(e);
            throw new CompletionException("the leader's snapshot can't be copied", e);
        }
    }

    /** Whether a leader has a snapshot that is newer than the state of this replica. */
    private boolean hasSnapshot(RaftGroupMachine.Source leader) {
        try {
            return machine.newestSnapshot(leader).at().index() > lastApplied();
        } catch (IOException e) {
            LOG.atDebug().addKeyValue("group", name()).setCause(e).log("The leader has no snapshot to copy");
            return false;
        }
    }

    /**
     * Reports a snapshot that this replica has copied completely, but that Ratis has not registered as installed.
     * Returns the index at which the leader's log started, or empty if there is no such snapshot.
     *
     * <p>Ratis registers the snapshot only when the leader notifies the follower once more that its log starts later.
     * But the leader may take an earlier reply as a reason to continue with its log, and never send that notification.
     * The follower would then refuse entries forever. So {@code RatisMaintenance} polls this method and sends the
     * notification to its own server.
     */
    public OptionalLong pendingInstall() {
        long first = pendingInstallIndex;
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
            installed();
            getLifeCycle().transition(LifeCycle.State.RUNNING);
        }
    }

    /**
     * Prepares for the entries after a snapshot that {@link #install} has copied and the Raft server has registered.
     */
    public void installed() {
        restart();
        pendingInstallIndex = -1;
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        // A linearizable read only waits here until earlier entries are applied; the caller then reads the image.
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    /** Refuses the writes of Ratis's clients, because only the entries of this node's submitter have been checked. */
    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        return super.startTransaction(request)
                .setException(new StateMachineException("entries are proposed by the leader itself", null, false));
    }

    @Override
    public void notifyLeaderReady() {
        events.leading(id);
    }

    @Override
    public void notifyNotLeader(Collection<TransactionContext> pending) {
        submitter.leadershipEnded();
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
        events.failed(
                id,
                "the Raft log of " + snapshotter.group()
                        + (cause instanceof RaftLogIOException
                                ? " can't be read; start the node again, which repairs it"
                                : " can't be written"),
                cause);
    }

    @Override
    public void notifyServerShutdown(RoleInfoProto role, boolean allServer) {
        if (allServer) {
            events.stopped(id);
        } else {
            // Ratis shuts down a single Raft group only if an election has shown that this node is not a member.
            events.excluded(id);
        }
    }
}
