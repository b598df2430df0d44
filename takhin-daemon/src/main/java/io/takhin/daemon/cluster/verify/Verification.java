package io.takhin.daemon.cluster.verify;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.membership.DataGroupLocations;
import io.takhin.daemon.cluster.membership.LocatedRaftGroup;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashed;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashes;
import io.takhin.daemon.port.NodeTime;
import io.takhin.daemon.port.log.LogDigest;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Compares the replicas of every group: the leader reports what it has applied, and each replica, including the
 * leader's, hashes exactly that. Blocks the caller; records can be written meanwhile.
 */
public final class Verification {

    /** Maximum number of attempts for a Raft group whose metadata changes, or whose nodes do not answer. */
    private static final int TRIES = 5;

    /** How long a group is compared again while it has no leader or its members are changing. */
    private static final Duration SETTLE_TIMEOUT = Duration.ofSeconds(10);

    /** The delay before another attempt, in which this node learns of new leaders and members. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    private final DataGroupLocations groups;
    private final Peers peers;
    private final Function<PartitionId, String> names;

    /** Compares the replicas of all groups of the cluster. */
    public Verification(DataGroupLocations groups, Peers peers, Function<PartitionId, String> names) {
        this.names = names;
        this.groups = groups;
        this.peers = peers;
    }

    /** Compares all groups, one after the other, including those that are added meanwhile. */
    public ClusterVerify.Reply verify(Duration timeout) {
        long deadline = peers.time().nanoTime() + timeout.toNanos();
        var all = new ArrayList<ClusterVerify.Verified>();
        var done = new HashSet<UUID>();
        for (var next = first(done); next.isPresent(); next = first(done)) {
            done.add(next.get());
            verifySettled(next.get(), deadline).ifPresent(all::add);
        }
        return new ClusterVerify.Reply(all.stream().allMatch(Verification::isSame), all);
    }

    private Optional<UUID> first(Set<UUID> done) {
        return groups.groups().stream()
                .map(LocatedRaftGroup::id)
                .filter(id -> !done.contains(id))
                .findFirst();
    }

    /**
     * Compares the replicas of a group; empty if it is no longer in use. Each attempt locates the group again: a node
     * that has just left it has no replica to hash, which is not a difference.
     */
    private Optional<ClusterVerify.Verified> verifySettled(UUID id, long deadline) {
        long settleDeadline = peers.time().nanoTime() + SETTLE_TIMEOUT.toNanos();
        var group = locate(id);
        for (int tries = 1; group.isPresent(); tries++) {
            var before = group.get();
            boolean mayWait = peers.time().nanoTime() - settleDeadline < 0;
            try {
                var attempt = verify(before, deadline);
                var verified = attempt.verified;
                boolean moves = groups.isMoving(before) || !locate(id).equals(group);
                if (isSame(verified)
                        || isLate(deadline)
                        || ((attempt.isFinal || tries >= TRIES) && !(moves && mayWait))) {
                    return Optional.of(verified);
                }
                if (moves) {
                    pause();
                }
            } catch (TakhinException e) {
                if (!mayWait || isLate(deadline)) {
                    throw e;
                }
                pause();
            }
            group = locate(id);
        }
        return Optional.empty();
    }

    private void pause() {
        try {
            peers.time().get(CompletableFuture.runAsync(() -> {}, peers.time().after(RETRY_DELAY)), SETTLE_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late(e);
        } catch (ExecutionException | TimeoutException e) {
            throw late(e);
        }
    }

    private Optional<LocatedRaftGroup> locate(UUID id) {
        return groups.groups().stream().filter(group -> group.id().equals(id)).findFirst();
    }

    /** Whether the deadline is too near for a retry. */
    private boolean isLate(long deadline) {
        return deadline - peers.time().nanoTime() < 2 * RETRY_DELAY.toNanos();
    }

    private static boolean isSame(ClusterVerify.Verified group) {
        return group.replicas().stream().allMatch(ClusterVerify.Replica::same);
    }

    private record Answer(List<Hashed> hashes, long index, String problem) {}

    /**
     * An attempt that has found damage is final: the replica would be repaired during the next one, and not reported.
     */
    private record Attempt(ClusterVerify.Verified verified, boolean isFinal) {}

    private Attempt verify(LocatedRaftGroup group, long deadline) {
        var leader = group.leader()
                .orElseThrow(() -> TakhinException.of(ErrorCode.NO_LEADER, group.name() + " has no leader"));
        var applied = applied(group, leader, deadline);
        return applied.extents().isEmpty()
                ? new Attempt(compareState(group, leader, applied.index(), deadline), false)
                : comparePartitions(group, leader, applied, deadline);
    }

    private Attempt comparePartitions(LocatedRaftGroup group, RaftMember leader, Applied first, long deadline) {
        var comparison = new PartitionComparison(leader.id(), first.extents(), names);
        var silent = new HashMap<Integer, ClusterVerify.Replica>();
        for (var applied = first; ; applied = applied(group, leader, deadline)) {
            var extents = comparison.next(applied.extents());
            var answers = answers(group, new ReplicaQuery.Hash(applied.index(), extents), deadline);
            answers.forEach((node, answer) -> {
                if (!answer.problem.isEmpty()) {
                    silent.put(node, ClusterVerify.Replica.of(node, "", List.of(answer.problem)));
                }
            });
            answers.keySet().removeAll(silent.keySet());
            for (int n = 0; n < extents.size(); n++) {
                var results = new HashMap<Integer, Hashed>();
                for (var answer : answers.entrySet()) {
                    results.put(answer.getKey(), answer.getValue().hashes.get(n));
                }
                comparison.add(extents.get(n).partitionId(), results);
            }
            if (comparison.isDecided() || isLate(deadline)) {
                var replicas = group.members().stream()
                        .map(RaftMember::id)
                        .sorted()
                        .map(node -> silent.getOrDefault(node, comparison.replica(node)))
                        .toList();
                return new Attempt(
                        new ClusterVerify.Verified(group.name(), first.index(), comparison.bytes(), replicas),
                        comparison.hasProblems() && !silent.containsKey(leader.id()));
            }
        }
    }

    /** Compares the metadata, or a data group without partitions. */
    private ClusterVerify.Verified compareState(LocatedRaftGroup group, RaftMember leader, long index, long deadline) {
        var answers = answers(group, new ReplicaQuery.Hash(index, List.of()), deadline);
        var reference = answers.getOrDefault(leader.id(), nothing("the leader changed"));
        var replicas = new ArrayList<ClusterVerify.Replica>();
        answers.forEach((node, answer) -> replicas.add(ClusterVerify.Replica.of(
                node, digest(answer).map(LogDigest::hash).orElse(""), problems(answer, reference))));
        return new ClusterVerify.Verified(
                group.name(), index, digest(reference).map(LogDigest::bytes).orElse(0L), replicas);
    }

    private static Optional<LogDigest> digest(Answer answer) {
        return answer.hashes.stream().findFirst().map(Hashed::digest);
    }

    private static List<String> problems(Answer answer, Answer reference) {
        if (!answer.problem.isEmpty()) {
            return List.of(answer.problem);
        }
        if (!reference.problem.isEmpty()) {
            return List.of("there is no hash of the leader to compare with");
        }
        if (answer.index != reference.index) {
            return List.of("it advanced to entry " + answer.index + " during the comparison");
        }
        return answer.hashes.equals(reference.hashes) ? List.of() : List.of("the metadata differs");
    }

    private Map<Integer, Answer> answers(LocatedRaftGroup group, ReplicaQuery.Hash query, long deadline) {
        var pending = new HashMap<Integer, CompletableFuture<Answer>>();
        group.members().forEach(peer -> pending.put(peer.id(), query(group, peer, query, deadline)));
        var answers = new TreeMap<Integer, Answer>();
        pending.forEach((node, answer) -> answers.put(node, await(answer, deadline)));
        return answers;
    }

    private Applied applied(LocatedRaftGroup group, RaftMember leader, long deadline) {
        try {
            var answer = peers.time().get(peers.query(group.id(), leader, new ReplicaQuery.Extents()), left(deadline));
            return RecordJson.read(answer, Applied.class, RecordJson.Unknown.IGNORE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late(e);
        } catch (ExecutionException | TimeoutException e) {
            throw TakhinException.of(
                    ErrorCode.DEADLINE,
                    "node " + leader.id() + ", which leads " + group.name() + ", did not answer in time",
                    e);
        }
    }

    private static TakhinException late(Exception e) {
        return new TakhinException(AdminError.of(ErrorCode.DEADLINE, "the leader did not answer in time"), e);
    }

    private CompletableFuture<Answer> query(
            LocatedRaftGroup group, RaftMember peer, ReplicaQuery.Hash query, long deadline) {
        return repeated(peers.time(), () -> peers.query(group.id(), peer, query), deadline)
                .handle((bytes, failure) -> {
                    if (failure != null) {
                        var cause = failure instanceof CompletionException
                                ? Objects.requireNonNullElse(failure.getCause(), failure)
                                : failure;
                        return nothing("it did not answer: " + cause.getMessage());
                    }
                    var hashes = RecordJson.read(bytes, Hashes.class, RecordJson.Unknown.IGNORE);
                    return new Answer(hashes.hashes(), hashes.index(), "");
                });
    }

    /** Repeats a request until the deadline for as long as the replica says that it is still reading. */
    static <T> CompletableFuture<T> repeated(NodeTime time, Supplier<CompletableFuture<T>> request, long deadline) {
        return request.get()
                .exceptionallyComposeAsync(
                        failure -> String.valueOf(failure.getMessage()).contains(PolledTasks.IN_PROGRESS)
                                        && deadline - time.nanoTime() > 0
                                ? repeated(time, request, deadline)
                                : CompletableFuture.failedFuture(failure),
                        time.after(Duration.ZERO));
    }

    private static Answer nothing(String problem) {
        return new Answer(List.of(), -1, problem);
    }

    private Duration left(long deadline) {
        return Duration.ofNanos(Math.max(1, deadline - peers.time().nanoTime()));
    }

    private Answer await(CompletableFuture<Answer> answer, long deadline) {
        try {
            return peers.time().get(answer, left(deadline));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return nothing("interrupted");
        } catch (ExecutionException | TimeoutException e) {
            return nothing("it did not answer in time");
        }
    }

    /** Serves the requests of the node that runs a comparison. */
    public static byte[] answer(ReplicaHashes hashes, RaftGroupMember<?> group, ReplicaQuery query) throws IOException {
        if (query instanceof ReplicaQuery.Extents) {
            return RecordJson.toBytes(hashes.applied(group));
        }
        if (query instanceof ReplicaQuery.Hash hash) {
            return RecordJson.toBytes(hashes.hash(group, hash));
        }
        throw new IOException("not a request to compare replicas: " + query);
    }
}
