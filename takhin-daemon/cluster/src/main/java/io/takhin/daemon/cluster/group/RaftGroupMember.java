package io.takhin.daemon.cluster.group;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.refused;

import io.takhin.daemon.cluster.apply.ClusterMachine;
import io.takhin.daemon.cluster.propose.CommandOrder;
import io.takhin.daemon.cluster.propose.ForwardedEntries;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.Voters;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.group.ForwardingReplica;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.RaftSettings;
import io.takhin.raft.group.Submitted;
import io.takhin.raft.snapshot.Snapshotter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One Raft group on this node, with its state and the access to its leader. Thread-safe.
 *
 * @param <M> the type of the group's state
 */
public class RaftGroupMember<M extends ClusterMachine> extends ForwardingReplica implements LeaderAccess {

    private final RaftGroupReplica<M> replica;
    private final RaftGroupClient client;
    private final NodeTime time;
    private final ForwardedEntries uploads = new ForwardedEntries();
    private final CommandOrder commandOrder = new CommandOrder();
    private final FailedTransfers transfers;

    RaftGroupMember(RaftGroupReplica<M> replica, RaftNode node, Peers peers) {
        super(node.replica(replica.states()));
        this.time = peers.time();
        this.transfers = new FailedTransfers(time::nanoTime);
        this.replica = replica;
        this.client = new RaftGroupClient(this, this::propose, peers);
    }

    @Override
    public final UUID id() {
        return super.id();
    }

    @Override
    public final String name() {
        return super.name();
    }

    @Override
    public final OptionalLong replicaTerm() {
        return OptionalLong.of(term());
    }

    /** The state applied on this node. */
    public final M machine() {
        return replica.machine();
    }

    /** The node's monotonic clock and its timeouts. */
    public final NodeTime time() {
        return time;
    }

    /** The snapshots of this replica. */
    public final Snapshotter snapshotter() {
        return replica.snapshotter();
    }

    /** The index of the newest snapshot; -1 if there is none. */
    public final long snapshotIndex() {
        return snapshotter().newest().map(snapshot -> snapshot.at().index()).orElse(-1L);
    }

    /** The voter or learner with an id. */
    public final Optional<RaftMember> member(int id) {
        return members().stream().filter(member -> member.id() == id).findFirst();
    }

    /** The node id of the leader as text, null if it is unknown. */
    public final @Nullable String leaderName() {
        var leader = leader();
        return leader.isPresent() ? String.valueOf(leader.getAsInt()) : null;
    }

    /**
     * Proposes an entry of any origin after checking it; this node must lead. Rejected only if the entry is certainly
     * not in the log.
     */
    public CompletableFuture<Outcome<byte[]>> propose(ByteBuffer entry) {
        var problem = machine().problem(entry);
        if (problem.isPresent()) {
            return refused(problem.get());
        }
        return entry.remaining() > RaftSettings.APPEND_BYTES_MAX ? submitInParts(List.of(entry)) : submit(entry);
    }

    /** Like {@link #propose}, for a command with the stamp of {@link CommandOrder}. */
    public final CompletableFuture<Outcome<byte[]>> proposeStamped(ByteBuffer command) {
        return commandOrder.admit(command, term(), this::propose);
    }

    /** Like {@link #submit}, for an entry that is too large for the log. Only data groups accept it. */
    CompletableFuture<Outcome<byte[]>> submitInParts(List<ByteBuffer> entry) {
        return refused(
                Reason.RECORD_TOO_LARGE,
                "an entry of Raft group " + name() + " can have at most " + RaftSettings.APPEND_BYTES_MAX + " bytes");
    }

    /** Collects large entries that other nodes forward. */
    public final ForwardedEntries forwardedEntries() {
        return uploads;
    }

    /** Appends a checked entry to the log of this node's replica, which must lead. */
    public final CompletableFuture<Outcome<byte[]>> submit(ByteBuffer entry) {
        var fence = fence();
        if (fence.isPresent()) {
            return refused(Reason.NOT_LEADER, fence.get());
        }
        return submitEntry(entry)
                .thenApply(submitted ->
                        fence().<Outcome<byte[]>>map(Outcome.Unknown::new).orElseGet(() -> outcome(submitted)));
    }

    /**
     * Returns why this replica must not acknowledge entries: according to the metadata its Raft group is abandoned, or
     * may be. The Raft group can still elect a leader if lost nodes return, but what it commits then may never reach
     * its replacement.
     */
    Optional<String> fence() {
        return Optional.empty();
    }

    private static Outcome<byte[]> outcome(Submitted submitted) {
        return switch (submitted) {
            case Submitted.Applied(var reply) -> Outcome.done(reply);
            case Submitted.Refused(var reason, var message) ->
                Outcome.reject(
                        switch (reason) {
                            case NOT_LEADER -> Reason.NOT_LEADER;
                            case OVERLOADED -> Reason.OVERLOADED;
                            case NOT_READY -> Reason.NOT_READY;
                        },
                        message);
            case Submitted.Unknown(var message) -> new Outcome.Unknown<>(message);
        };
    }

    /** Sends commands and linearizable reads to the current leader. */
    public final RaftGroupClient client() {
        return client;
    }

    /**
     * The members according to the last configuration entry in this node's log. Standbys count as voters: they are
     * voters of the cluster in every respect but the quorum of the metadata group.
     */
    public final Membership membership() {
        while (true) {
            long index = membershipIndex();
            var standbys = standbys();
            var members = new Membership(addresses(voters()), addresses(learners()));
            // The reads are repeated if the configuration changed in between. Otherwise a standby could seem to have
            // left the cluster.
            if (index == membershipIndex()) {
                return members.withVotes(standbys);
            }
        }
    }

    /** The voters according to the last configuration entry in this node's log, with the index of that entry. */
    public final Voters configuration() {
        return new Voters(
                membershipIndex(), voters().stream().map(RaftMember::id).toList());
    }

    private static List<NodeAddress> addresses(List<RaftMember> members) {
        return members.stream()
                .map(member -> new NodeAddress(member.id(), member.address()))
                .toList();
    }

    /**
     * Makes the leader change the membership, see {@link RaftReplica#changeMembers}. Standbys stay standbys. Blocks.
     */
    public final void changeMembers(RaftMember leader, Membership from, Membership to) throws IOException {
        var standbys = standbys();
        change(leader, from.withoutVotes(standbys), to, standbys);
    }

    /**
     * Transfers leadership for a task that retries by itself. Blocks.
     *
     * @throws IOException if the transfer fails, and at once if {@link #mayTransferTo} is false
     */
    public final void tryTransfer(RaftMember leader, int to, Duration timeout) throws IOException {
        transfers.attempt(to, timeout, () -> transferLeadership(leader, to, timeout));
    }

    /**
     * Whether this replica could take over the leadership now: it receives and applies everything that was committed
     * before the call within a time. This is the one condition for a node to be ready, and to be given a leadership.
     * The lag in entries is no substitute, because entries differ a million times in size. Does not block, and never
     * fails.
     */
    public final CompletableFuture<Boolean> canTakeOver(Duration within) {
        // On another thread, because the request may have to connect to the leader first.
        return CompletableFuture.completedFuture(within)
                .thenComposeAsync(client::barrier, time.after(Duration.ZERO))
                .thenApply(outcome -> outcome instanceof Outcome.Done<Boolean>);
    }

    /** Whether no transfer to a node has recently failed; see {@link FailedTransfers}. */
    public final boolean mayTransferTo(int node) {
        return transfers.allows(node);
    }

    /** Makes the leader give a standby its vote, or make a voter a standby. Blocks. */
    public final void changeVote(RaftMember leader, int node, boolean votes) throws IOException {
        var members = membership();
        var before = standbys();
        var after = Stream.concat(before.stream(), Stream.of(node))
                .filter(id -> id != node || !votes)
                .collect(Collectors.toSet());
        change(leader, members.withoutVotes(before), members, after);
    }

    private void change(RaftMember leader, Membership configured, Membership to, Set<Integer> standbys)
            throws IOException {
        var next = to.withoutVotes(standbys);
        changeMembers(
                leader,
                new RaftMembers(members(configured.voters()), members(configured.learners()), Set.of()),
                new RaftMembers(
                        members(next.voters()),
                        members(next.learners()),
                        standbys.stream().filter(to::votes).collect(Collectors.toSet())));
    }

    private static List<RaftMember> members(List<NodeAddress> nodes) {
        return nodes.stream()
                .map(node -> new RaftMember(node.id(), node.raft()))
                .toList();
    }
}
