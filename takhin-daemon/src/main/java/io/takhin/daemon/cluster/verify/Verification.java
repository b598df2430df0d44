package io.takhin.daemon.cluster.verify;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.membership.DataGroupLocations;
import io.takhin.daemon.cluster.membership.LocatedRaftGroup;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashes;
import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * Compares the replicas of every group: the leader reports what it has applied, and each replica, including the
 * leader's, hashes exactly that. Blocks the caller; records can be written meanwhile.
 */
public final class Verification {

    /** Maximum number of attempts for a group whose metadata or oldest records change during the comparison. */
    private static final int TRIES = 5;

    private final DataGroupLocations groups;
    private final Peers peers;

    /** Compares the replicas of all groups of the cluster. */
    public Verification(DataGroupLocations groups, Peers peers) {
        this.groups = groups;
        this.peers = peers;
    }

    /** Compares all groups, one after the other. */
    public ClusterVerify.Reply verify(Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        var all = new ArrayList<ClusterVerify.Verified>();
        for (var group : groups.groups()) {
            var verified = verify(group, deadline);
            for (int i = 1; i < TRIES && !isSame(verified); i++) {
                verified = verify(group, deadline);
            }
            all.add(verified);
        }
        return new ClusterVerify.Reply(all.stream().allMatch(Verification::isSame), all);
    }

    private static boolean isSame(ClusterVerify.Verified group) {
        return group.replicas().stream().allMatch(ClusterVerify.Replica::same);
    }

    private record Answer(List<String> hashes, long index, long bytes, String problem) {}

    private ClusterVerify.Verified verify(LocatedRaftGroup group, long deadline) {
        var leader = group.leader()
                .orElseThrow(() -> TakhinException.of(ErrorCode.NO_LEADER, group.name() + " has no leader"));
        var applied = applied(group, leader, deadline);
        var query = new ReplicaQuery.Hash(applied.index(), applied.extents());
        var pending = new LinkedHashMap<RaftMember, CompletableFuture<Answer>>();
        group.members().stream()
                .sorted(Comparator.comparingInt(peer -> peer.id()))
                .forEach(peer -> pending.put(peer, query(group, peer, query, deadline)));
        var answers = new LinkedHashMap<RaftMember, Answer>();
        pending.forEach((peer, answer) -> answers.put(peer, await(answer, deadline)));
        var reference = answers.get(leader);
        return compared(group, applied, answers, reference == null ? nothing("the leader changed") : reference);
    }

    private ClusterVerify.Verified compared(
            LocatedRaftGroup group, Applied applied, Map<RaftMember, Answer> answers, Answer reference) {
        var replicas = new ArrayList<ClusterVerify.Replica>();
        answers.forEach((peer, answer) -> {
            var problem = problem(applied, answer, reference);
            replicas.add(new ClusterVerify.Replica(
                    String.valueOf(peer.id()),
                    answer.hashes.isEmpty() ? "" : combined(answer.hashes),
                    problem.isEmpty(),
                    problem));
        });
        return new ClusterVerify.Verified(group.name(), applied.index(), reference.bytes, replicas);
    }

    private static String problem(Applied applied, Answer answer, Answer reference) {
        if (!answer.problem.isEmpty()) {
            return answer.problem;
        }
        if (!reference.problem.isEmpty()) {
            return "there is no hash of the leader to compare with";
        }
        if (answer.index != reference.index) {
            return "it advanced to entry " + answer.index + " during the comparison";
        }
        for (int i = 0; i < answer.hashes.size(); i++) {
            if (i >= reference.hashes.size() || differs(answer.hashes.get(i), reference.hashes.get(i))) {
                return applied.extents().isEmpty()
                        ? "the metadata differs"
                        : "partition " + applied.extents().get(i).partition() + " of topic "
                                + applied.extents().get(i).id() + " differs";
            }
        }
        return "";
    }

    /** Ignores compacted partitions: replicas with the same newest records may differ in older ones. */
    private static boolean differs(String hash, String other) {
        return !hash.equals(other) && !hash.equals(ReplicaHashes.COMPACTED) && !other.equals(ReplicaHashes.COMPACTED);
    }

    private static String combined(List<String> hashes) {
        return hashes.size() == 1 ? hashes.getFirst() : String.format("%08x", hashes.hashCode()) + "/" + hashes.size();
    }

    private Applied applied(LocatedRaftGroup group, RaftMember leader, long deadline) {
        try {
            var answer = peers.query(group.id(), leader, new ReplicaQuery.Extents())
                    .get(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
            return RecordJson.read(answer, Applied.class, RecordJson.Unknown.IGNORE);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw late(e);
        } catch (ExecutionException | TimeoutException e) {
            throw late(e);
        }
    }

    private static TakhinException late(Exception e) {
        return new TakhinException(AdminError.of(ErrorCode.DEADLINE, "the leader did not answer in time"), e);
    }

    private CompletableFuture<Answer> query(
            LocatedRaftGroup group, RaftMember peer, ReplicaQuery.Hash query, long deadline) {
        return repeated(() -> peers.query(group.id(), peer, query), deadline).handle((bytes, failure) -> {
            if (failure != null) {
                return nothing("it did not answer: " + failure.getMessage());
            }
            var hashes = RecordJson.read(bytes, Hashes.class, RecordJson.Unknown.IGNORE);
            return new Answer(hashes.hashes(), hashes.index(), hashes.bytes(), "");
        });
    }

    /** Repeats a request until the deadline for as long as the replica says that it is still reading. */
    static <T> CompletableFuture<T> repeated(Supplier<CompletableFuture<T>> request, long deadline) {
        return request.get()
                .exceptionallyComposeAsync(
                        failure -> String.valueOf(failure.getMessage()).contains(PolledTasks.IN_PROGRESS)
                                        && deadline - System.nanoTime() > 0
                                ? repeated(request, deadline)
                                : CompletableFuture.failedFuture(failure),
                        Thread.ofVirtual().name("takhin-verify-request")::start);
    }

    private static Answer nothing(String problem) {
        return new Answer(List.of(), -1, 0, problem);
    }

    private static Answer await(CompletableFuture<Answer> answer, long deadline) {
        try {
            return answer.get(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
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
