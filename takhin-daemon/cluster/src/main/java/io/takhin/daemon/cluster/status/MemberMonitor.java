package io.takhin.daemon.cluster.status;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.RaftMember;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.peer.PeerMessenger;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Polls the other members' status: their client addresses, whether they are reachable, and their view of the cluster.
 * Works without a leader.
 */
public final class MemberMonitor {

    private static final Duration RETURN_TIMEOUT = Duration.ofMillis(250);

    /** How long a status request may be in flight before it counts as unanswered. */
    private static final Duration IN_FLIGHT_MAX = Duration.ofMillis(400);

    /** How long a member counts as just returned. It may need some seconds until it can help. */
    private static final Duration JUST_RETURNED = Duration.ofSeconds(10);

    private final RaftReplica group;
    private final Peers peers;
    private final long aliveNanos;
    private final Consumer<NodeStatus> listener;
    private final Map<Integer, Answer> lastAnswers = new ConcurrentHashMap<>();
    private final Map<Integer, Long> pending = new ConcurrentHashMap<>();
    private final Map<Integer, Long> followed = new ConcurrentHashMap<>();
    private final Map<Integer, Long> refused = new ConcurrentHashMap<>();

    /** For each voter, when its oldest unanswered status request was sent. */
    private final Map<Integer, Long> unanswered = new ConcurrentHashMap<>();

    /** The members whose last reply was that they don't have the Raft group. */
    private final Set<Integer> separated = ConcurrentHashMap.newKeySet();

    private final NodeTime time;
    private final long startNanos;

    private record Answer(NodeStatus status, long sinceNanos, long atNanos, boolean returned) {}

    /**
     * Monitors the members of a group; {@code listener} receives each status, on a thread of Ratis. A node without an
     * answer for {@code silenceMax} counts as unreachable.
     */
    public MemberMonitor(RaftReplica group, Peers peers, Duration silenceMax, Consumer<NodeStatus> listener) {
        this.aliveNanos = silenceMax.toNanos();
        this.group = group;
        this.peers = peers;
        this.time = peers.time();
        this.startNanos = time.nanoTime();
        this.listener = listener;
    }

    /** Requests the status of all members; does not block. A pending request is not repeated for a while. */
    public void query() {
        separated.removeIf(id -> group.members().stream().noneMatch(member -> member.id() == id));
        query(group.members());
    }

    /** Requests the status of one member; does not block. */
    public void query(int nodeId) {
        query(group.members().stream().filter(member -> member.id() == nodeId).toList());
    }

    private void query(List<RaftMember> members) {
        long now = time.nanoTime();
        for (var peer : members) {
            int id = peer.id();
            var before = pending.get(id);
            if (isThisNode(id)) {
                continue;
            }
            peers.watchRoute(peer, this::relays);
            if (before == null || now - before > aliveNanos) {
                pending.put(id, now);
                var _ = request(peer, Duration.ZERO).whenComplete((_, _) -> pending.remove(id));
            }
        }
    }

    /** The members that can relay this node's connections, the one with the newest answer first. */
    private List<RaftMember> relays() {
        var members = group.members();
        return List.copyOf(lastAnswers.values()).stream()
                .filter(last -> answers(last.status.nodeId()))
                .sorted(Comparator.comparingLong(last -> startNanos - last.atNanos))
                .flatMap(last -> members.stream().filter(member -> member.id() == last.status.nodeId()))
                .toList();
    }

    /**
     * Requests the status of all members and waits for the answers, because a member or this node may have started
     * since the last poll. Waits at most for {@code timeout}.
     */
    public void refresh(Duration timeout) {
        var answers = group.members().stream()
                .filter(peer -> !isThisNode(peer.id()))
                .map(this::requestTwice)
                .toArray(CompletableFuture[]::new);
        time.completeOnTimeout(CompletableFuture.allOf(answers).exceptionally(_ -> null), null, timeout)
                .join();
    }

    /**
     * Requests the status of the members that count as reachable. Completes when each has answered or no longer counts
     * as reachable, so that a node that has just crashed or hangs is not reported as alive. Members whose port was
     * closed are asked too, briefly, because they may have just started. Never fails.
     */
    public CompletableFuture<Void> confirm() {
        var answers = group.members().stream()
                .filter(peer -> !isThisNode(peer.id()) && (alive(peer.id()) || isPortClosed(peer.id())))
                .map(peer -> alive(peer.id())
                        ? requestTwice(peer)
                        : time.completeOnTimeout(request(peer, Duration.ZERO).thenRun(() -> {}), null, RETURN_TIMEOUT))
                .toArray(CompletableFuture[]::new);
        return time.completeOnTimeout(
                CompletableFuture.allOf(answers).exceptionally(_ -> null), null, Duration.ofNanos(aliveNanos));
    }

    /**
     * Requests a member's status, and retries once. The first request to a node that has crashed or restarted can fail
     * on its old connection, or because of an attempt to connect that failed just before.
     */
    private CompletableFuture<byte[]> requestTwice(RaftMember peer) {
        return request(peer, Duration.ZERO).exceptionallyCompose(_ -> request(peer, PeerMessenger.RECONNECT_BACKOFF));
    }

    private CompletableFuture<byte[]> request(RaftMember peer, Duration delay) {
        long sentNanos = time.nanoTime() + delay.toNanos();
        if (group.voters().stream().anyMatch(voter -> voter.id() == peer.id())) {
            unanswered.putIfAbsent(peer.id(), sentNanos);
        } else {
            unanswered.remove(peer.id());
        }
        return record(peer.id(), sentNanos, peers.queryLater(group.id(), peer, new ReplicaQuery.Status(), delay));
    }

    private CompletableFuture<byte[]> record(int id, long sentNanos, CompletableFuture<byte[]> request) {
        return request.whenComplete((answer, failure) -> {
            if (failure instanceof UnknownRaftGroupException
                    || (failure != null && failure.getCause() instanceof UnknownRaftGroupException)) {
                separated.add(id);
            } else {
                separated.remove(id);
            }
            if (failure == null) {
                received(id, answer);
            } else if (failure instanceof ConnectException || failure.getCause() instanceof ConnectException) {
                // The host answers, but no process listens on the port, so there is no need to wait for the timeout.
                // The refusal may arrive after the answer to a later request, so the time of sending is recorded.
                refused.merge(id, sentNanos, Math::max);
            }
        });
    }

    /**
     * Updates the reachability of members from what the local leaders know about their followers. Learners don't reply
     * to status requests, so only their leaders know whether they are reachable.
     */
    public void followersAnswered(List<NodeStatus.Led> led) {
        long now = time.nanoTime();
        var members = group.members().stream().map(RaftMember::id).toList();
        for (var each : led) {
            for (var follower : each.followers()) {
                long at = now - follower.silentMs() * 1_000_000;
                // A leader also reports a recent reply for a follower that it has only begun to send to. Until their
                // logs match, that report counts only for a node that is joining the cluster, which may be installing a
                // snapshot.
                boolean answered = members.contains(follower.nodeId())
                        ? follower.matchIndex() >= 0
                        : each.group().equals(group.name());
                if (answered && now - at < aliveNanos) {
                    followed.merge(follower.nodeId(), at, Math::max);
                }
            }
        }
    }

    private void received(int id, byte[] answer) {
        var status = RecordJson.read(answer, NodeStatus.class, RecordJson.Unknown.IGNORE);
        long now = time.nanoTime();
        boolean steady = answers(id);
        unanswered.remove(id);
        lastAnswers.compute(
                id,
                (_, last) -> new Answer(
                        status,
                        last != null && steady ? last.sinceNanos : now,
                        now,
                        last != null && (last.returned || !steady)));
        followersAnswered(status.led());
        listener.accept(status);
    }

    /** Forgets nodes that have left the cluster. */
    public void forget(Predicate<Integer> nodes) {
        List.of(lastAnswers, followed, refused, unanswered)
                .forEach(byNode -> byNode.keySet().removeIf(nodes));
    }

    /** The last status received from a node. */
    public Optional<NodeStatus> status(int nodeId) {
        return Optional.ofNullable(lastAnswers.get(nodeId)).map(Answer::status);
    }

    /** A lower bound of a reachable node's wall clock, in ms since the epoch. */
    OptionalLong clockMs(int nodeId) {
        var last = lastAnswers.get(nodeId);
        return last == null || last.status.clockMs() == 0 || !answers(nodeId)
                ? OptionalLong.empty()
                : OptionalLong.of(last.status.clockMs() + (time.nanoTime() - last.atNanos) / 1_000_000);
    }

    /** The last status of each reachable node. */
    public List<NodeStatus> statuses() {
        return lastAnswers.entrySet().stream()
                .filter(last -> answers(last.getKey()))
                .map(last -> last.getValue().status)
                .toList();
    }

    /**
     * Whether a node is reachable: it answered recently, and a process still listens at its address. Always true for
     * this node.
     */
    public boolean alive(int nodeId) {
        return isThisNode(nodeId)
                || (hasAnswered(nodeId) && silentMs(nodeId) < aliveNanos / 1_000_000 && !isPortClosed(nodeId));
    }

    /** Whether all members are reachable, and no voter has left a request for its status unanswered. */
    public boolean allAnswer() {
        long now = time.nanoTime();
        return group.members().stream()
                .map(RaftMember::id)
                .allMatch(id -> alive(id) && now - unanswered.getOrDefault(id, now) < IN_FLIGHT_MAX.toNanos());
    }

    /** Whether a voter replies to its Raft leaders, but has not answered requests for its status for a while. */
    public boolean withholdsStatus(int nodeId) {
        var since = unanswered.get(nodeId);
        return since != null && time.nanoTime() - since > aliveNanos && alive(nodeId);
    }

    /** Whether an unreachable member runs with an empty directory, or in another recovery epoch. */
    public boolean isSeparated(int nodeId) {
        return separated.contains(nodeId) && !alive(nodeId);
    }

    private boolean answers(int nodeId) {
        var last = lastAnswers.get(nodeId);
        return last != null && time.nanoTime() - last.atNanos < aliveNanos && !isPortClosed(nodeId);
    }

    /** Whether the node's port was found closed after its last answer. */
    private boolean isPortClosed(int nodeId) {
        var at = refused.get(nodeId);
        var last = lastAnswers.get(nodeId);
        // A new leader reports a recent reply for every follower, so its report counts only for nodes that have never
        // answered a status request.
        return at != null && at - (last == null ? lastNanos(nodeId) : last.atNanos) > 0;
    }

    private boolean hasAnswered(int nodeId) {
        return lastAnswers.containsKey(nodeId) || followed.containsKey(nodeId);
    }

    /**
     * Whether a node is reachable, serves clients and has disk space, according to its last status. For this node its
     * current condition counts.
     */
    public boolean canLead(int nodeId) {
        return isThisNode(nodeId)
                || (alive(nodeId)
                        && status(nodeId)
                                .map(status -> status.condition().canLead())
                                .orElse(false));
    }

    /** Whether all replicas of a node are online, according to its last status. */
    public boolean hasAllReplicas(int nodeId) {
        return status(nodeId).map(status -> status.condition().hasAllReplicas()).orElse(true);
    }

    /** How long a node has been reachable without interruption, in ms; 0 if it is unreachable. */
    public long steadyMs(int nodeId) {
        long now = time.nanoTime();
        var last = lastAnswers.get(nodeId);
        if (isThisNode(nodeId)) {
            return (now - startNanos) / 1_000_000;
        }
        return last == null || !answers(nodeId) ? 0 : (now - last.sinceNanos) / 1_000_000;
    }

    /** Whether a member has just become reachable, so that failed background tasks should not back off. */
    public boolean anyJustReturned() {
        return lastAnswers.values().stream()
                .anyMatch(last -> time.nanoTime() - last.sinceNanos < JUST_RETURNED.toNanos());
    }

    /** Whether a node has been unreachable between two of its answers. */
    public boolean hasReturned(int nodeId) {
        var last = lastAnswers.get(nodeId);
        return last != null && last.returned;
    }

    /** Time since a node's last answer, in ms; since this node's start if there was none. */
    public long silentMs(int nodeId) {
        return isThisNode(nodeId) ? 0 : (time.nanoTime() - lastNanos(nodeId)) / 1_000_000;
    }

    private long lastNanos(int nodeId) {
        var last = lastAnswers.get(nodeId);
        return Math.max(last == null ? startNanos : last.atNanos, followed.getOrDefault(nodeId, startNanos));
    }

    private boolean isThisNode(int nodeId) {
        return nodeId == group.nodeId();
    }
}
