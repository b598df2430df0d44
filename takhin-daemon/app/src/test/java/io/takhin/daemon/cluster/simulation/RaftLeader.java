package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.cluster.simulation.RaftProtocol.Append;
import io.takhin.daemon.cluster.simulation.RaftProtocol.Result;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.Submitted;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A replica's leadership in one term. Like Ratis, it begins with a configuration entry, stages new members until they
 * have caught up, adds them by joint consensus, and does not send a removed member the entry that removes it.
 */
final class RaftLeader {

    private static final Duration HEARTBEAT = Duration.ofMillis(300);
    private static final long STEP_DOWN_MS = RaftProtocol.ELECTION_MS_MAX + 300;
    private static final long STAGING_SILENT_MS_MAX = 3 * RaftProtocol.ELECTION_MS_MAX;

    private static final class Follower {
        long nextIndex;
        long matchIndex = -1;
        long repliedMs;
        boolean inFlight;

        /** Whether it is new, and has yet to find out whether it needs the snapshot. */
        boolean offered;
    }

    private record Change(RaftConfiguration goal, CompletableFuture<Boolean> done) {}

    private final RaftProtocol raft;
    private final SimulatedRaftLog log;
    private final EventLoop loop;
    private final long term;
    private final long firstIndex;
    private final long electedMs;
    private final Map<Integer, Follower> followers = new TreeMap<>();
    private final Map<Long, CompletableFuture<Submitted>> pending = new TreeMap<>();
    private boolean ready;
    private boolean ended;
    private @Nullable Change change;
    private boolean staging;
    private int successor = RaftMember.UNKNOWN;

    RaftLeader(RaftProtocol raft) {
        this.raft = raft;
        this.log = raft.log;
        this.loop = raft.node.loop();
        this.term = log.term;
        this.electedMs = loop.nowMs();
        this.firstIndex = log.lastIndex() + 1;
    }

    void start() {
        configure(log.configuration());
        heartbeat();
    }

    void end() {
        ended = true;
        var unanswered = List.copyOf(pending.values());
        pending.clear();
        unanswered.forEach(answer -> answer.complete(new Submitted.Unknown("leadership changed before the answer")));
        failChange("the leader has stepped down");
    }

    boolean isReady() {
        return ready;
    }

    /** Whether a majority has replied so recently that no other leader can exist. */
    boolean hasLease() {
        return ready && hasQuorumWithin(RaftProtocol.ELECTION_MS_MIN);
    }

    private boolean hasQuorumWithin(long ms) {
        return log.configuration()
                .isQuorum(node -> node == raft.id() || loop.nowMs() - followers.get(node).repliedMs < ms);
    }

    List<RaftReplica.Follower> followers() {
        return followers.entrySet().stream()
                .map(known -> new RaftReplica.Follower(
                        known.getKey(), known.getValue().matchIndex, loop.nowMs() - known.getValue().repliedMs))
                .toList();
    }

    CompletableFuture<Submitted> submit(ByteBuffer entry) {
        if (!ready || successor != RaftMember.UNKNOWN) {
            return CompletableFuture.completedFuture(
                    new Submitted.Refused(Submitted.Reason.NOT_LEADER, "the leadership is changing"));
        }
        var answer = new CompletableFuture<Submitted>();
        pending.put(log.lastIndex() + 1, answer);
        append(new SimulatedRaftLog.Entry(term, entry.duplicate(), null));
        return answer;
    }

    private void configure(RaftConfiguration members) {
        track(members.members());
        followers.keySet().removeIf(node -> !members.has(node));
        append(new SimulatedRaftLog.Entry(term, null, members.at(log.lastIndex() + 1)));
    }

    private void track(Stream<RaftMember> members) {
        members.filter(member -> member.id() != raft.id() && !followers.containsKey(member.id()))
                .forEach(member -> {
                    var follower = new Follower();
                    follower.nextIndex = log.lastIndex() + 1;
                    follower.repliedMs = loop.nowMs() - RaftProtocol.ELECTION_MS_MAX;
                    follower.offered = !log.configuration().has(member.id());
                    followers.put(member.id(), follower);
                });
    }

    private void append(SimulatedRaftLog.Entry entry) {
        log.append(entry);
        replicate();
        advance();
    }

    private void heartbeat() {
        if (ended) {
            return;
        }
        if (loop.nowMs() - electedMs > STEP_DOWN_MS && !hasQuorumWithin(STEP_DOWN_MS)) {
            stepDown();
            return;
        }
        if (staging && staged().anyMatch(follower -> loop.nowMs() - follower.repliedMs > STAGING_SILENT_MS_MAX)) {
            followers.keySet().removeIf(node -> !log.configuration().has(node));
            failChange("a new member does not reply");
        }
        followers.forEach(this::send);
        raft.node.process().schedule(HEARTBEAT, this::heartbeat);
    }

    void stepDown() {
        raft.follow(term, OptionalInt.empty());
    }

    private void replicate() {
        followers.forEach((node, follower) -> {
            if (!follower.inFlight) {
                send(node, follower);
            }
        });
    }

    private void send(int node, Follower follower) {
        follower.inFlight = true;
        boolean snapshot = follower.offered || follower.nextIndex < log.firstIndex();
        long previous = snapshot ? log.firstIndex() : follower.nextIndex - 1;
        var request = new Append(
                new RaftMember(raft.id(), SimulatedNetwork.address(raft.id())),
                term,
                new LogPosition(log.termAt(Math.min(previous, log.lastIndex())), previous),
                snapshot ? List.of() : log.from(follower.nextIndex),
                raft.commitIndex,
                !log.configuration().has(node),
                snapshot ? log.configurationAt(raft.commitIndex) : null,
                new TreeMap<>(raft.commits));
        raft.node.rpc(node, raft.states.id(), peer -> peer.append(request), reply -> replied(node, follower, reply));
    }

    private void replied(int node, Follower follower, RaftProtocol.Reply reply) {
        if (ended || followers.get(node) != follower) {
            return;
        }
        if (reply.term() > term) {
            raft.follow(reply.term(), OptionalInt.empty());
            return;
        }
        follower.repliedMs = loop.nowMs();
        raft.commits.merge(node, reply.commitIndex(), Math::max);
        if (reply.result() == Result.COPYING) {
            // The next heartbeat asks again.
            return;
        }
        follower.inFlight = false;
        follower.offered &= reply.result() != Result.NEEDS_NO_SNAPSHOT;
        follower.nextIndex = Math.min(reply.nextIndex(), log.lastIndex() + 1);
        if (reply.result() == Result.APPENDED) {
            follower.matchIndex = Math.max(follower.matchIndex, reply.nextIndex() - 1);
        }
        if (follower.matchIndex < log.lastIndex()) {
            send(node, follower);
        } else if (node == successor) {
            startElection();
        }
        advance();
    }

    private Stream<Follower> staged() {
        return followers.entrySet().stream()
                .filter(known -> !log.configuration().has(known.getKey()))
                .map(Map.Entry::getValue);
    }

    /** Commits what a majority has, and takes the next step of a change of members. */
    private void advance() {
        var members = log.configuration();
        for (long index = log.lastIndex(); index > raft.commitIndex && index >= firstIndex; index--) {
            long wanted = index;
            if (members.isQuorum(node -> node == raft.id() || followers.get(node).matchIndex >= wanted)) {
                raft.commit(index);
                replicate();
            }
        }
        if (members.index() > raft.commitIndex) {
            return;
        }
        if (members.isJoint()) {
            configure(members.from(List.of()));
        } else if (staging && staged().allMatch(follower -> follower.matchIndex >= members.index())) {
            staging = false;
            configure(change.goal.from(members.voters()));
        } else if (!staging && change != null) {
            var done = change.done;
            change = null;
            done.complete(true);
        } else if (!members.votes(raft.id())) {
            stepDown();
        }
    }

    void applied(long index, Optional<byte[]> reply) {
        if (index == firstIndex) {
            ready = true;
            raft.states.notifyLeaderReady();
        }
        var answer = pending.remove(index);
        if (answer != null) {
            answer.complete(new Submitted.Applied(reply.orElseThrow()));
        }
    }

    /** Changes the members if they are the expected ones; completes when the new ones are committed. */
    CompletableFuture<Boolean> changeMembers(RaftConfiguration expected, RaftConfiguration goal) throws IOException {
        requireSettled();
        if (!isSame(expected)) {
            throw new IOException("the group has other members: " + log.configuration());
        }
        if (isSame(goal)) {
            return CompletableFuture.completedFuture(true);
        }
        var done = new CompletableFuture<Boolean>();
        change = new Change(goal, done);
        staging = true;
        track(goal.members());
        replicate();
        advance();
        return done;
    }

    private boolean isSame(RaftConfiguration other) {
        var members = log.configuration();
        return Set.copyOf(members.voters()).equals(Set.copyOf(other.voters()))
                && Set.copyOf(members.learners()).equals(Set.copyOf(other.learners()));
    }

    private void requireSettled() throws IOException {
        if (!ready
                || change != null
                || log.configuration().isJoint()
                || log.configuration().index() > raft.commitIndex) {
            throw new IOException("a reconfiguration is in progress");
        }
    }

    private void failChange(String reason) {
        var failed = change;
        change = null;
        staging = false;
        if (failed != null) {
            failed.done.completeExceptionally(new IOException(reason));
        }
    }

    /** Refuses entries until another voter has caught up and won an election, or until the timeout. */
    CompletableFuture<Boolean> transfer(int to, Duration timeout) throws IOException {
        requireSettled();
        if (to == raft.id()) {
            return CompletableFuture.completedFuture(true);
        }
        if (!log.configuration().votes(to) || successor != RaftMember.UNKNOWN) {
            throw new IOException("the leadership can't be transferred to node " + to + " now");
        }
        successor = to;
        send(to, followers.get(to));
        var done = new CompletableFuture<Boolean>();
        awaitSuccessor(done, loop.nowMs() + timeout.toMillis());
        return done;
    }

    private void awaitSuccessor(CompletableFuture<Boolean> done, long deadlineMs) {
        if (raft.leaderId.equals(OptionalInt.of(successor))) {
            done.complete(true);
        } else if (loop.nowMs() >= deadlineMs) {
            successor = RaftMember.UNKNOWN;
            done.completeExceptionally(new IOException("timed out waiting for the next leader"));
        } else {
            raft.node.process().schedule(Duration.ofMillis(20), () -> awaitSuccessor(done, deadlineMs));
        }
    }

    private void startElection() {
        raft.node.rpc(
                successor,
                raft.states.id(),
                peer -> {
                    if (peer.log.term == term) {
                        peer.campaign(false, true);
                    }
                    return true;
                },
                _ -> {});
    }
}
