package io.takhin.daemon.cluster.apply;

import io.takhin.common.error.FileErrors;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.LogClaims;
import io.takhin.daemon.core.replica.LogFate;
import io.takhin.daemon.core.replica.LogOwner;
import io.takhin.daemon.core.replica.OffsetRange;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.CopiedBatches;
import io.takhin.daemon.port.log.CopySourceException;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.LogLoss;
import io.takhin.daemon.port.log.MissedDeletionsException;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.daemon.port.log.SalvageRequest;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Brings the files of one offline replica to a state of its partition, in as many attempts as that takes. Damaged and
 * missing batches are copied from another member. The only replica of a partition continues with its damage if it can.
 * Otherwise the failure names the command for a salvage, which may lose records. The survivor of a data group that an
 * operator has abandoned salvages its logs without that command. Blocks the caller; not thread-safe.
 */
final class ReplicaRepair {

    private final PartitionId partition;
    private final Supplier<DataGroupImage> newest;
    private final Replicas replicas;
    private final ReplicaCopies copies;
    private final FaultHandler faults;

    /**
     * A description of how damage was removed, which is reported when the replica is online again; null if no damage
     * was removed.
     */
    private @Nullable String repaired;

    /** The state of the data group that the last attempt had to reach; null before the first one. */
    private @Nullable DataGroupImage target;

    /** What an operator allows the present attempt to lose; null without a request. */
    private @Nullable LogLoss accepted;

    private LogLoss lost = LogLoss.NONE;

    /** A repair in the data group whose newest image is {@code newest}. */
    ReplicaRepair(
            PartitionId partition,
            Supplier<DataGroupImage> newest,
            Replicas replicas,
            ReplicaCopies copies,
            FaultHandler faults) {
        this.partition = partition;
        this.newest = newest;
        this.replicas = replicas;
        this.copies = copies;
        this.faults = faults;
    }

    /**
     * Reopens the log, with exactly the records of a state of its data group. The log stays
     * {@link LogOwner.State#COPYING} until {@link #finish}. Returns empty if that state does not write the log.
     */
    Optional<ReplicaLog> restore(
            TopicState topic, DataGroupImage at, LogClaims.Basis basis, List<RaftGroupMachine.Source> peers)
            throws IOException {
        target = at;
        var state = at.partition(partition);
        var claim = replicas.claims().of(at, partition, basis);
        var damage = replicas.offline()
                .problem(partition)
                .filter(_ -> replicas.offline().isDamaged(partition))
                .or(() -> replicas.damage(partition));
        if (damage.isPresent() && needed(state).isEmpty()) {
            // All records of this state have been trimmed since, and the Raft log has the later ones.
            salvage(topic, state, List.of());
        } else if (damage.isPresent()) {
            try {
                repair(topic, state, peers, damage.get());
            } catch (DamagedLogException e) {
                if (!mayLose()) {
                    return Optional.of(withDamage(topic, claim, e));
                }
                salvage(topic, state, peers);
            }
        }
        var fate = replicas.store().reopen(topic, partition, claim.with(LogOwner.State.COPYING, basis));
        if (fate.action() == LogFate.Action.RETAIN) {
            return Optional.empty();
        }
        var log = replicas.log(partition);
        if (fate.action() == LogFate.Action.COPY) {
            try {
                copy(topic, log, state, peers);
            } catch (IOException e) {
                if (!mayLose()) {
                    throw e;
                }
                salvage(topic, state, peers);
            }
            // Sync the log now: the Raft log does not have these records, and the member that provided them may leave.
            log.flush();
        }
        removeLost(log, state, peers);
        return Optional.of(log);
    }

    /**
     * Removes the records that a state lists as discarded by a recovery. A partition's only replica keeps them while it
     * waits for its salvage.
     */
    void removeLost(ReplicaLog log, PartitionState state, List<RaftGroupMachine.Source> peers) throws IOException {
        var placed = newest.get().topic(partition.topicId());
        if (placed.isPresent()
                && log.has(state.lost())
                && log.isCompacted()
                && replicas.offline().isReplicated(partition)
                && !mayLose()) {
            // Older records with the discarded keys become the newest records again. Compaction has removed different
            // older records on each replica, so the log is copied from a peer.
            copy(placed.get().topic(), log, state, peers);
            log.flush();
        }
        if (log.has(state.lost())) {
            try {
                replicas.store().discard(partition, state.lost());
            } catch (DamagedLogException e) {
                if (replicas.offline().isReplicated(partition)) {
                    throw e;
                }
            }
        }
    }

    /**
     * Puts the replica online with the newest state of its data group, unless it has damage that another node can
     * repair.
     */
    void finish(DataGroupImage now) throws IOException {
        var damage = replicas.damage(partition).filter(_ -> replicas.offline().isReplicated(partition));
        if (damage.isPresent()) {
            throw new DamagedLogException(damage.get());
        }
        var topic = now.topic(partition.topicId()).orElseThrow().topic();
        if (replicas.store()
                        .settle(topic, partition, replicas.claims().of(now, partition, LogClaims.Basis.CONTINUED))
                        .action()
                == LogFate.Action.COPY) {
            throw new LaggingLogException(
                    replicas.log(partition).endOffset(),
                    now.partition(partition).endOffset());
        }
        if (repaired != null) {
            faults.replicaRepaired(topic.name() + "-" + partition.partition(), repaired);
        }
        repaired = null;
        target = null;
        replicas.offline().recovered(partition);
    }

    /** What a salvage would lose. The records after the snapshot are safe in the Raft log. */
    LogLoss preview(TopicState topic, RaftGroupMachine.History history) throws IOException {
        var state = Optional.ofNullable(target)
                .or(() -> history.snapshot().map(snapshot -> DataGroup.imageOf(snapshot.body())))
                .map(at -> at.partition(partition))
                .orElse(PartitionState.EMPTY);
        return replicas.store().salvage(topic, partition, needed(state), validBatches(history.peers()), true);
    }

    /** Runs an attempt that salvages the log if necessary, losing at most {@code loss}. Returns the actual loss. */
    LogLoss accepting(LogLoss loss, Runnable attempt) {
        accepted = loss;
        lost = LogLoss.NONE;
        try {
            attempt.run();
            return lost;
        } finally {
            accepted = null;
        }
    }

    /** The offsets of a state that have not been trimmed since. */
    private OffsetRange needed(PartitionState state) {
        return new OffsetRange(
                Math.clamp(newest.get().partition(partition).startOffset(), state.startOffset(), state.endOffset()),
                state.endOffset());
    }

    private boolean mayLose() {
        return accepted != null || replicas.isLossAccepted(partition);
    }

    /**
     * Reopens the only replica of a partition with its damage, if it reaches the claim's end offset. Otherwise throws
     * {@code damage}.
     */
    private ReplicaLog withDamage(TopicState topic, LogClaims.Claim claim, DamagedLogException damage)
            throws IOException {
        if (!replicas.offline().isReplicated(partition)) {
            try {
                // With this basis, a log that is short or foreign stays as it is, for a salvage.
                var basis = claim.basis() == LogClaims.Basis.CONTINUED ? claim.basis() : LogClaims.Basis.SYNCED;
                if (replicas.store()
                                .reopen(topic, partition, claim.with(LogOwner.State.WHOLE, basis))
                                .action()
                        != LogFate.Action.COPY) {
                    return replicas.log(partition);
                }
            } catch (IOException e) {
                damage.addSuppressed(e);
            }
        }
        throw damage;
    }

    private void salvage(TopicState topic, PartitionState state, List<RaftGroupMachine.Source> peers)
            throws IOException {
        var limit = accepted;
        lost = replicas.store()
                .salvage(
                        topic,
                        partition,
                        needed(state),
                        validBatches(peers),
                        false,
                        loss -> limit == null || loss.isWithin(limit));
        repaired = lost.lostOffsets() == 0
                ? "no record is lost"
                : "offsets without a valid copy, whose records are lost: " + lost.lostOffsets();
        if (!lost.lost().isEmpty()) {
            faults.recordsLost(topic.name() + "-" + partition.partition(), lost);
        }
        if (lost.revivedBefore() > 0) {
            repaired += "; keys that were deleted before offset " + lost.revivedBefore() + " may be back";
        }
    }

    private List<ReplicaStore.Batches> validBatches(List<RaftGroupMachine.Source> peers) {
        return peers.stream()
                .map(this::source)
                .filter(CatchUp::isReachable)
                .map(CatchUp::validRecords)
                .toList();
    }

    private CatchUp source(RaftGroupMachine.Source peer) {
        return new CatchUp(
                copies.from(peer),
                partition,
                Objects.requireNonNullElseGet(target, newest)
                        .generation(partition)
                        .history());
    }

    /**
     * Replaces damaged batches by those of another member. The log is deleted only after all of its records have been
     * read from that member.
     */
    private void repair(TopicState topic, PartitionState state, List<RaftGroupMachine.Source> peers, String problem)
            throws IOException {
        var failure = new DamagedLogException(problem.replace(advice(topic), "") + advice(topic));
        for (var peer : peers) {
            try {
                var source = source(peer);
                source.requirePresent();
                var offsets = new OffsetRange(source.firstOffset(state), state.endOffset());
                var replaced = replicas.store().repair(topic, partition, offsets, batches(source));
                if (replaced.isEmpty()) {
                    source.requireReadable(state);
                    replicas.store().empty(topic, partition);
                }
                repaired = replaced.orElse(0) == 0
                        ? "missing records were copied from another node"
                        : "record batches copied from another node: " + replaced.getAsInt();
                return;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw ownFailureOr(failure);
    }

    private ReplicaStore.Batches batches(CatchUp source) {
        return new ReplicaStore.Batches() {
            @Override
            public CopiedBatches from(long offset) throws IOException {
                return source.records(offset);
            }

            @Override
            public void requireRoom(long bytes) {
                copies.requireRoom(bytes);
            }
        };
    }

    /** The failure of this node's own disk among the suppressed ones, if there is one: no other node can help then. */
    private static IOException ownFailureOr(IOException noSource) {
        for (var each : noSource.getSuppressed()) {
            if (each instanceof IOException own
                    && !(own instanceof CopySourceException || own instanceof DamagedLogException)) {
                return new IOException("its repair from another node has failed: " + FileErrors.describe(own), own);
            }
        }
        return noSource;
    }

    /**
     * Copies from another member the records that the Raft log does not have. The whole partition log is replaced if it
     * already reaches the end of {@code state}, or may have missed deletions.
     */
    private void copy(TopicState topic, ReplicaLog log, PartitionState state, List<RaftGroupMachine.Source> peers)
            throws IOException {
        if (needed(state).isEmpty()) {
            log.restartCopy(state.endOffset());
            return;
        }
        var failure = new IOException((log.endOffset() < state.endOffset()
                        ? "its records from offset " + log.endOffset() + " to " + state.endOffset() + " are missing"
                        : "it has to be copied again after a salvage")
                + advice(topic));
        for (var peer : peers) {
            try {
                var source = source(peer);
                if (newest.get().has(partition)) {
                    source.requirePresent();
                }
                if (log.endOffset() >= state.endOffset() || !extend(source, log, state)) {
                    source.replace(log, state);
                }
                return;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw ownFailureOr(failure);
    }

    private static boolean extend(CatchUp source, ReplicaLog log, PartitionState state) throws IOException {
        try {
            source.run(log, state);
            return true;
        } catch (MissedDeletionsException e) {
            return false;
        }
    }

    private String advice(TopicState topic) {
        return "; no other node can provide the records now. If no intact replica returns, see what would be lost"
                + " without it: " + SalvageRequest.dryRunCommand(topic, partition);
    }
}
