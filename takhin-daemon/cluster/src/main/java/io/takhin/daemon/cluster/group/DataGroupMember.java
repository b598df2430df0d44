package io.takhin.daemon.cluster.group;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.refused;

import io.takhin.common.error.Causes;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.Replicas;
import io.takhin.daemon.cluster.apply.Signals;
import io.takhin.daemon.cluster.node.NodeThreads;
import io.takhin.daemon.cluster.propose.LargeEntries;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.propose.Proposer;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.BatchHeader;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftNode;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/** A data group on this node; appends to its partitions are submitted here. Thread-safe. */
public final class DataGroupMember extends RaftGroupMember<DataGroup> {

    /** No entries are kept for a follower that has not replied for this long. */
    private static final long SILENT_MS_MAX = 3_000;

    private final Proposer proposer;
    private final BooleanSupplier clockMayBeBehind;
    private final LeaderWait leaderWait;
    private final Signals signals;
    private final Replicas replicas;
    private final ProducerMemory producers;
    private final IntPredicate replaced;
    private final MetadataLease lease;
    private final LargeEntries largeEntries = new LargeEntries(this::submit);
    private final ProducerStarts starts = new ProducerStarts(time()::nanoTime);
    private volatile long electedNanos = time().nanoTime();
    private volatile long leaderNanos = electedNanos;
    private volatile long seenAdoptedIndex = -1;

    DataGroupMember(
            RaftGroupReplica<DataGroup> replica,
            RaftNode node,
            Peers peers,
            NodeThreads threads,
            Clock clock,
            BooleanSupplier clockMayBeBehind,
            Signals signals,
            Replicas replicas,
            ProducerMemory producers,
            IntPredicate replaced,
            MetadataLease lease) {
        super(replica, node, peers);
        this.signals = signals;
        this.replicas = replicas;
        this.producers = producers;
        this.replaced = replaced;
        this.lease = lease;
        this.clockMayBeBehind = clockMayBeBehind;
        this.proposer = new Proposer(
                name(),
                this::submit,
                this::submitInParts,
                this::takesOver,
                clock,
                time()::nanoTime,
                threads.dedicated());

        this.leaderWait = new LeaderWait(nodeId(), () -> leadership().leader(), time());
    }

    /** The data group's number in the cluster, from 0. Topics refer to their data groups by these numbers. */
    public int number() {
        return machine().image().group();
    }

    @Override
    CompletableFuture<Outcome<byte[]>> submitInParts(List<ByteBuffer> entry) {
        return largeEntries.submit(entry);
    }

    @Override
    public boolean isRemoved() {
        return machine().copies().hasEnded();
    }

    @Override
    Optional<String> fence() {
        // The lease is checked before the metadata. In the other order, a renewal between the checks would hide the
        // newer metadata that came with it.
        if (lease.hasExpired()) {
            return Optional.of("node " + nodeId() + " has lost contact with the metadata leader");
        }
        return replaced.test(number()) ? Optional.of(name() + " is being replaced") : Optional.empty();
    }

    /** The {@link #electorate} with the index of its configuration. */
    public Voters electingVoters() {
        return new Voters(
                membershipIndex(), electorate().stream().map(RaftMember::id).toList());
    }

    /** Collects appends into entries and proposes them while this node leads. */
    public Proposer proposer() {
        return proposer;
    }

    /**
     * Proposes validated batches, see {@link Proposer#append}. Refuses the batches of new producers if there are too
     * many producers. Also refuses batches whose append time may be too early, because retention could delete them at
     * once.
     */
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, Validated batches, boolean more) {
        if (batches.appendTimeMs() >= 0 && clockMayBeBehind.getAsBoolean()) {
            return refused(
                    Reason.NOT_READY,
                    "the append time is unknown, because the clock of node " + nodeId()
                            + " is behind another node's clock; synchronize the clocks");
        }
        var refusal = batches.origin() == AppendOrigin.CLIENT
                ? producers.refusal(machine().image(), partition, batches.batches())
                : DataMachine.levelRefusal(machine().image(), batches.origin());
        return refusal.isPresent() ? refused(refusal.get()) : proposer.append(partition, batches, more);
    }

    /** Proposes an append that a peer forwarded, with the same checks as one from a client. */
    @Override
    public CompletableFuture<Outcome<byte[]>> propose(ByteBuffer entry) {
        return AppendEntry.is(entry) ? append(entry) : super.propose(entry);
    }

    private CompletableFuture<Outcome<byte[]>> append(ByteBuffer entry) {
        try {
            var item = AppendEntry.forwarded(entry);
            var log = replicas.online(item.partition())
                    .filter(_ -> machine().image().has(item.partition()));
            return log.isEmpty()
                    ? refused(Reason.NOT_READY, "partition " + item.partition() + " is not open")
                    : AsyncOutcomes.then(
                            log.get().validate(item.batches(), item.origin()),
                            batches -> appendInOrder(item.partition(), batches, false)
                                    .thenApply(outcome -> outcome.map(AppendReply::of)));
        } catch (IOException | RuntimeException e) {
            return refused(Reason.INVALID_REQUEST, "not an append: " + Causes.text(e));
        }
    }

    /** Proposes validated batches, unless they may have overtaken earlier batches of their producer. */
    public CompletableFuture<Outcome<Appended>> appendInOrder(PartitionId partition, Validated batches, boolean more) {
        return mayHaveOvertaken(partition, batches)
                ? refused(Reason.NOT_READY, "earlier batches of this producer may be missing; try again")
                : append(partition, batches, more);
    }

    /** Whether a client's batches may have overtaken the first batches of their producer, which were refused. */
    private boolean mayHaveOvertaken(PartitionId partition, Validated batches) {
        if (batches.origin() != AppendOrigin.CLIENT) {
            return false;
        }
        var state = machine().image().partition(partition);
        long adoptedIndex = machine().adoptedIndex();
        if (adoptedIndex != seenAdoptedIndex) {
            // For the partitions that move, a handover is like an election: the previous data group has refused
            // batches.
            electedNanos = time().nanoTime();
            seenAdoptedIndex = adoptedIndex;
        }
        boolean elected = leads() && time().nanoTime() - electedNanos > ProducerStarts.DISORDER_NANOS;
        if (elected && state.endOffset() > 0) {
            return false;
        }
        var first = BatchHeader.readAll(batches.batches()).getFirst();
        return first.idempotent()
                && !state.producers().byId().containsKey(first.producerId())
                && starts.isAhead(partition, first);
    }

    /** Whether this node learned of a new leader, or of the loss of one, within this time. */
    public boolean hasNewLeader(Duration within) {
        return time().nanoTime() - leaderNanos < within.toNanos();
    }

    /** Delays answers until the next leader is known. */
    public LeaderWait leaderWait() {
        return leaderWait;
    }

    /**
     * To be called when this node becomes leader: proposes the appends that waited for that, and answers clients that
     * waited for a leader.
     */
    public void becameLeader() {
        electedNanos = time().nanoTime();
        leaderNanos = electedNanos;
        starts.clear();
        proposer.leaderChanged();
        leaderWait.leads();
        machine().image().partitions().forEach(signals::leadershipChanged);
    }

    /**
     * To be called when this node is not the leader and another one may be: submits queued appends, which are refused,
     * sends clients to the new leader, and wakes up readers, because records may now arrive through another node.
     */
    public void becameFollower() {
        noteLeader();
        leaderNanos = time().nanoTime();
        proposer.leaderChanged();
        leaderWait.follows();
        machine().image().partitions().forEach(partition -> {
            signals.fire(partition);
            signals.leadershipChanged(partition);
        });
    }

    /**
     * Fails requests that no majority has answered in time, and keeps the log for followers that catch up; to be called
     * every few seconds.
     */
    public void maintain() {
        maintenance().expire();
        forwardedEntries().expire();
        followers().stream()
                .filter(follower -> follower.silentMs() < SILENT_MS_MAX)
                .forEach(follower -> snapshotter().extendFor(follower.matchIndex()));
        // Appends that waited for this node to win an election are refused if it did not.
        proposer.leaderChanged();
    }

    /**
     * Returns a log index that is at or after the current configuration entry and all handovers. Until a replica has
     * applied that index, it can't know whether it lacks records.
     */
    public long settledIndex() {
        return Math.max(membershipIndex(), Math.max(snapshotIndex(), machine().adoptedIndex()));
    }
}
