package io.takhin.daemon.cluster.admin;

import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery.SnapshotProgress;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.cluster.status.LocatedRaftGroup;
import io.takhin.raft.RaftMember;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Writes snapshots on request: requests the applied index of each node, then polls until a snapshot on disk includes
 * it. Entries are applied meanwhile. Blocks the caller.
 */
record SnapshotRequests(RaftGroups groups, DataGroupLocations locations, Peers peers) {

    private static final Duration INTERVAL = Duration.ofMillis(50);

    private record Pending(LocatedRaftGroup group, RaftMember peer, CompletableFuture<SnapshotProgress> answer) {}

    /** Makes the nodes write a snapshot and delete their Raft logs before it; failures are part of the reply. */
    SnapshotCreate.Reply take(SnapshotCreate.Request request, Duration timeout) {
        long deadline = System.nanoTime() + timeout.toNanos();
        var pending = new ArrayList<Pending>();
        var all = locations.groups();
        for (var peer : targets(request.id())) {
            all.stream()
                    .filter(group -> group.has(peer.id()))
                    .forEach(group -> pending.add(new Pending(group, peer, query(group, peer, -1, Duration.ZERO))));
        }
        return new SnapshotCreate.Reply(
                request.dryRun(),
                pending.stream()
                        .map(one -> taken(one, request.dryRun(), deadline))
                        .toList());
    }

    private List<RaftMember> targets(String id) {
        var members = groups.metadata().members().stream()
                .filter(peer -> id.isEmpty() || id.equals(String.valueOf(peer.id())))
                .sorted(Comparator.comparingInt(peer -> peer.id()))
                .toList();
        if (members.isEmpty()) {
            throw TakhinException.of(ErrorCode.NOT_FOUND, "node " + id + " is not a member of this cluster")
                    .withHint("list the nodes with: takhin node list");
        }
        return members;
    }

    private SnapshotCreate.Taken taken(Pending pending, boolean dryRun, long deadline) {
        long before = -1;
        try {
            var first = await(pending.answer, deadline);
            before = first.index();
            if (dryRun) {
                return taken(pending, before, Math.max(before, first.applied()), "");
            }
            var now = first;
            while (now.index() < first.applied()) {
                now = await(query(pending.group, pending.peer, first.applied(), INTERVAL), deadline);
                if (!now.problem().isEmpty()) {
                    return taken(pending, before, now.index(), now.problem());
                }
            }
            var _ = await(peers.query(pending.group.id(), pending.peer, new ReplicaQuery.ReleaseLog()), deadline);
            return taken(pending, before, now.index(), "");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return taken(pending, before, before, "interrupted");
        } catch (ExecutionException e) {
            return taken(pending, before, before, "the node did not answer: " + e.getCause());
        } catch (TimeoutException e) {
            return taken(pending, before, before, "the snapshot was not written before the deadline");
        }
    }

    private SnapshotCreate.Taken taken(Pending pending, long before, long index, String problem) {
        return new SnapshotCreate.Taken(
                String.valueOf(pending.peer.id()), pending.group.name(), before, index, problem);
    }

    private CompletableFuture<SnapshotProgress> query(
            LocatedRaftGroup group, RaftMember peer, long index, Duration delay) {
        return peers.queryLater(group.id(), peer, new ReplicaQuery.TakeSnapshot(index), delay)
                .thenApply(bytes -> RecordJson.read(bytes, SnapshotProgress.class, RecordJson.Unknown.IGNORE));
    }

    private static <T> T await(CompletableFuture<T> answer, long deadline)
            throws InterruptedException, ExecutionException, TimeoutException {
        return answer.get(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    }

    /** Answers for one Raft group of this node; does not block. */
    static byte[] answer(RaftGroupMember<?> group, ReplicaQuery.TakeSnapshot query) {
        if (group.snapshotIndex() < query.index()) {
            group.states().snapshot();
        }
        return RecordJson.toBytes(new SnapshotProgress(
                group.states().lastApplied(),
                group.snapshotIndex(),
                group.snapshotter().problem()));
    }
}
