package io.takhin.daemon.cluster.simulation;

import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.apply.RaftGroupStateMachine;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * One replica's part in Raft, in place of Ratis: elections with pre-vote, the follower's side of replication, and
 * applying entries to the real state machine. {@link RaftLeader} is the leader's side.
 */
final class RaftProtocol {

    static final long ELECTION_MS_MIN = 600;
    static final long ELECTION_MS_MAX = 1200;

    /**
     * An AppendEntries RPC.
     *
     * @param staging whether the receiver is being added and is not a member yet
     * @param snapshot the leader's committed configuration if the receiver may need its snapshot; {@code previous} is
     *     then the first entry of the leader's log
     * @param commits the commit indexes that the leader knows, by node
     */
    record Append(
            RaftMember leader,
            long term,
            LogPosition previous,
            List<SimulatedRaftLog.Entry> entries,
            long commitIndex,
            boolean staging,
            @Nullable RaftConfiguration snapshot,
            Map<Integer, Long> commits) {}

    /** What a follower did with an {@link Append}. */
    enum Result {
        APPENDED,
        MISMATCH,
        COPYING,
        NEEDS_NO_SNAPSHOT
    }

    record Reply(long term, Result result, long nextIndex, long commitIndex) {}

    final SimulatedRaftNode node;
    final RaftGroupStateMachine states;
    final SimulatedRaftLog log;
    final Map<Integer, Long> commits = new TreeMap<>();
    long commitIndex;

    /** Whether it takes part in the group; a replica that is being added does not. */
    boolean running;

    boolean closed;
    boolean candidate;
    OptionalInt leaderId = OptionalInt.empty();

    @Nullable
    RaftLeader leading;

    long leaderLostMs;

    /** Until when it applies no entries, as if its thread waited for a slow disk. */
    long stalledUntilMs;

    private long lastContactMs;
    private long nextApplied;
    private boolean applying;
    private boolean copying;

    /** The first index of the leader's log for which this replica has found that it needs no further snapshot. */
    private long copiedFor = -1;

    RaftProtocol(SimulatedRaftNode node, RaftGroupStateMachine states, SimulatedRaftLog log) {
        this.node = node;
        this.states = states;
        this.log = log;
    }

    int id() {
        return node.nodeId();
    }

    private long nowMs() {
        return node.loop().nowMs();
    }

    void start() {
        states.open(log);
        continueAfterSnapshot();
        running = log.configuration().has(id());
        leaderLostMs = nowMs();
        awaitTimeout(node.loop().between(150, 400));
    }

    private void continueAfterSnapshot() {
        node.snapshot(states.id()).ifPresent(log::continueAfter);
        nextApplied = states.lastApplied() + 1;
        commitIndex = Math.max(commitIndex, states.lastApplied());
    }

    void close() {
        closed = true;
        follow(log.term, OptionalInt.empty());
    }

    private void awaitTimeout(Duration timeout) {
        long sinceMs = nowMs();
        node.process().schedule(timeout, () -> {
            if (closed) {
                return;
            }
            if (lastContactMs <= sinceMs
                    && leading == null
                    && running
                    && log.configuration().votes(id())) {
                campaign(true, false);
            }
            awaitTimeout(node.loop().between(ELECTION_MS_MIN, ELECTION_MS_MAX));
        });
    }

    /** Requests votes; those for a transfer of the leadership are granted although there is a leader. */
    void campaign(boolean preVote, boolean transfer) {
        follow(log.term, OptionalInt.empty());
        candidate = true;
        if (!preVote) {
            log.term++;
            log.votedFor = id();
        }
        long term = log.term;
        var end = log.end();
        var votes = new HashSet<Integer>();
        IntConsumer granted = voter -> {
            boolean decided = log.configuration().isQuorum(votes::contains);
            votes.add(voter);
            if (!decided
                    && candidate
                    && !closed
                    && log.term == term
                    && log.configuration().isQuorum(votes::contains)) {
                elected(preVote);
            }
        };
        for (var voter : log.configuration().allVoters()) {
            if (voter.id() != id()) {
                node.rpc(voter.id(), states.id(), peer -> peer.vote(id(), term, end, preVote, transfer), vote -> {
                    if (vote.granted) {
                        granted.accept(voter.id());
                    } else if (vote.term > log.term) {
                        follow(vote.term, OptionalInt.empty());
                    }
                });
            }
        }
        granted.accept(id());
    }

    private void elected(boolean preVote) {
        if (preVote) {
            campaign(false, false);
        } else {
            candidate = false;
            leaderId = OptionalInt.of(id());
            leading = new RaftLeader(this);
            leading.start();
        }
    }

    private record Vote(boolean granted, long term) {}

    private Vote vote(int from, long term, LogPosition end, boolean preVote, boolean transfer) {
        boolean led = leading != null || (leaderId.isPresent() && nowMs() - lastContactMs < ELECTION_MS_MIN);
        if (term < log.term || (led && !transfer)) {
            return new Vote(false, log.term);
        }
        if (preVote) {
            return new Vote(!log.isAheadOf(end), log.term);
        }
        if (term > log.term) {
            running = true;
            follow(term, OptionalInt.empty());
        }
        boolean granted = !log.isAheadOf(end) && (log.votedFor == RaftMember.UNKNOWN || log.votedFor == from);
        if (granted) {
            log.votedFor = from;
            lastContactMs = nowMs();
        }
        return new Vote(granted, log.term);
    }

    /** Becomes a follower in a term that is not older than the present one. */
    void follow(long term, OptionalInt leader) {
        if (term > log.term) {
            log.term = term;
            log.votedFor = RaftMember.UNKNOWN;
        }
        boolean changed = !leader.equals(leaderId);
        if (changed && leader.isEmpty()) {
            leaderLostMs = nowMs();
        }
        leaderId = leader;
        candidate = false;
        var former = leading;
        leading = null;
        if (former != null) {
            lastContactMs = nowMs();
            former.end();
        }
        if (changed && !closed) {
            states.notifyNotLeader(List.of());
        }
    }

    Reply append(Append request) {
        if (request.term < log.term) {
            return reply(Result.MISMATCH, log.lastIndex() + 1);
        }
        running |= !request.staging;
        lastContactMs = nowMs();
        follow(request.term, OptionalInt.of(request.leader.id()));
        request.commits.forEach((member, index) -> commits.merge(member, index, Math::max));
        if (copying || request.snapshot != null) {
            return reply(copying || copies(request) ? Result.COPYING : Result.NEEDS_NO_SNAPSHOT, log.lastIndex() + 1);
        }
        long index = request.previous.index();
        if (index > log.lastIndex() || (index > commitIndex && log.termAt(index) != request.previous.term())) {
            return reply(Result.MISMATCH, index > log.lastIndex() ? log.lastIndex() + 1 : commitIndex + 1);
        }
        for (var entry : request.entries) {
            index++;
            if (index >= log.firstIndex() && index <= log.lastIndex() && log.termAt(index) != entry.term()) {
                node.loop()
                        .check(index > commitIndex, () -> "a leader of " + states.name() + " lacks a committed entry");
                log.truncateFrom(index);
            }
            if (index > log.lastIndex()) {
                log.append(entry);
            }
        }
        commit(Math.min(request.commitIndex, index));
        return reply(Result.APPENDED, index + 1);
    }

    private Reply reply(Result result, long nextIndex) {
        return new Reply(log.term, result, nextIndex, commitIndex);
    }

    /** Starts to copy the leader's snapshot unless this replica needs none; returns whether it did. */
    private boolean copies(Append request) {
        long first = request.previous.index();
        if (first == copiedFor || (nextApplied > 0 && nextApplied >= first)) {
            return false;
        }
        copying = true;
        log.learn(request.snapshot);
        var _ = states.install(request.leader, request.previous)
                .whenCompleteAsync(
                        (copied, failure) -> {
                            if (failure == null) {
                                copiedFor = first;
                                if (copied.isPresent()) {
                                    states.installed();
                                    continueAfterSnapshot();
                                }
                            } else if (!(failure.getCause() instanceof IOException)) {
                                node.loop().fail("the copy of a snapshot failed: " + failure, failure);
                            }
                            copying = false;
                        },
                        node.process()::start);
        return true;
    }

    void commit(long index) {
        commitIndex = Math.max(commitIndex, index);
        commits.put(id(), commitIndex);
        if (!applying && nextApplied <= commitIndex) {
            applying = true;
            node.process().start(this::applyCommitted);
        }
    }

    private void applyCommitted() {
        while (nextApplied <= commitIndex && !closed) {
            if (stalledUntilMs > nowMs()) {
                node.process().pass(Duration.ofMillis(stalledUntilMs - nowMs()));
                continue;
            }
            long index = nextApplied++;
            var entry = log.at(index);
            var reply = Optional.<byte[]>empty();
            if (entry.bytes() == null) {
                states.notifyTermIndexUpdated(entry.term(), index);
            } else {
                reply = states.apply(
                        new LogPosition(entry.term(), index), entry.bytes().asReadOnlyBuffer());
            }
            if (leading != null) {
                leading.applied(index, reply);
            }
        }
        applying = false;
    }

    /** Deletes the entries up to an index, as far as they are applied. */
    void purge(long index) {
        log.purgeUpTo(Math.min(index, nextApplied - 1));
    }

    boolean leads() {
        return leading != null && leading.isReady();
    }

    @Override
    public String toString() {
        return states.name() + (leading != null ? " leads " : running ? " " : " starting ") + log.configuration()
                + " at " + commitIndex;
    }
}
