package io.takhin.daemon.cluster.placement;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery.SnapshotProgress;
import io.takhin.daemon.cluster.apply.SnapshotTransfer;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerNotReadyException;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/** Sends the requests of a {@link HandoverRunner} to the nodes of data groups. Blocks the caller. */
record HandoverRequests(DataGroupLocations locations, RaftGroups groups, RaftGroupIds ids, Peers peers)
        implements HandoverRunner.DataGroups {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL = Duration.ofMillis(20);

    /**
     * How long the remaining members are waited for once a majority has its snapshot. A member that still lags may have
     * to copy records later.
     */
    private static final Duration GRACE = Duration.ofMillis(300);

    @Override
    public CommandReply command(int group, DataCommand command) throws IOException {
        return switch (get(locations.client(group).command(DataGroup.toBytes(command), TIMEOUT))) {
            case Outcome.Done<CommandReply>(var reply) -> reply;
            case Outcome.Rejected<CommandReply>(var rejection) -> throw new IOException(rejection.message());
            case Outcome.Unknown<CommandReply>(var message) -> throw new IOException(message);
        };
    }

    @Override
    public void awaitSnapshot(int group, long index) throws IOException {
        var all = awaitMajority(group, member -> snapshot(group, member, index));
        get(peers.time().completeOnTimeout(all.exceptionally(_ -> null), null, GRACE));
    }

    @Override
    public void awaitMetadata(int group, long index) throws IOException {
        long deadline = peers.time().nanoTime() + TIMEOUT.toNanos();
        var _ = awaitMajority(group, member -> hasMetadata(member, index, Duration.ZERO, deadline));
    }

    private CompletableFuture<Void> hasMetadata(RaftMember member, long index, Duration delay, long deadline) {
        return query(ids.metadata(), member, -1, delay).thenCompose(now -> {
            if (now.applied() >= index) {
                return CompletableFuture.completedFuture(null);
            }
            return peers.time().nanoTime() - deadline > 0
                    ? CompletableFuture.failedFuture(new IOException("the metadata of node " + member.id() + " lags"))
                    : hasMetadata(member, index, POLL, deadline);
        });
    }

    /**
     * Waits until a request has succeeded on a majority of a data group. The returned future completes when the last
     * member has answered.
     */
    private CompletableFuture<Void> awaitMajority(int group, Function<RaftMember, CompletableFuture<Void>> request)
            throws IOException {
        var members = locations.of(group).members();
        var missing = new AtomicInteger(members.size() / 2 + 1);
        var majority = new CompletableFuture<Void>();
        var all = CompletableFuture.allOf(groups.metadata().members().stream()
                .filter(member -> members.contains(member.id()))
                .map(member -> request.apply(member).thenRun(() -> {
                    if (missing.decrementAndGet() == 0) {
                        majority.complete(null);
                    }
                }))
                .toArray(CompletableFuture[]::new));
        get(CompletableFuture.anyOf(majority, all));
        if (!majority.isDone()) {
            throw new IOException("most members of data group " + group + " are unknown");
        }
        return all;
    }

    @Override
    public DataGroupImage survivorState(int group, int node) throws IOException {
        var survivor = member(node);
        get(peers.query(ids.data(group), survivor, new ReplicaQuery.ApplyLog()));
        if (get(query(ids.data(group), survivor, -1, Duration.ZERO)).applied() < 0) {
            return DataGroupImage.empty(group);
        }
        get(snapshot(group, survivor, -1));
        return newestSnapshot(group, survivor);
    }

    @Override
    public Optional<DataGroupImage> snapshotState(int group, int node) throws IOException {
        var member = member(node);
        try {
            var taken = snapshot(group, member, -1);
            // An offline partition prevents a new snapshot. Only partitions of lost data groups are salvaged, so for
            // other data groups an older snapshot must suffice.
            get(
                    groups.image().control().isAbandoned(group)
                            ? taken
                            : peers.time()
                                    .completeOnTimeout(taken.exceptionally(_ -> null), null, TIMEOUT.dividedBy(2)));
            return get(query(ids.data(group), member, -1, Duration.ZERO)).index() < 0
                    ? Optional.empty()
                    : Optional.of(newestSnapshot(group, member));
        } catch (IOException e) {
            var cause = e.getCause() instanceof ExecutionException failed ? failed.getCause() : e;
            if (cause instanceof UnknownRaftGroupException || cause instanceof PeerNotReadyException) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private RaftMember member(int node) throws IOException {
        return groups.metadata()
                .member(node)
                .orElseThrow(() -> new IOException("node " + node + " is not a member any more"));
    }

    private DataGroupImage newestSnapshot(int group, RaftMember member) throws IOException {
        return DataGroup.imageOf(
                SnapshotTransfer.fetch(peers.source(ids.data(group), member)).body());
    }

    /**
     * Completes when a member's snapshot includes the entry at an index. With index -1, it must include all that the
     * member has applied.
     */
    private CompletableFuture<Void> snapshot(int group, RaftMember member, long index) {
        long deadline = peers.time().nanoTime() + TIMEOUT.toNanos();
        // Requesting an index beyond the newest snapshot starts a new snapshot.
        return query(ids.data(group), member, index < 0 ? Long.MAX_VALUE : index, Duration.ZERO)
                .thenCompose(first -> reached(group, member, first, index < 0 ? first.applied() : index, deadline));
    }

    private CompletableFuture<Void> reached(
            int group, RaftMember member, SnapshotProgress now, long index, long deadline) {
        if (now.index() >= index) {
            return CompletableFuture.completedFuture(null);
        }
        return peers.time().nanoTime() - deadline > 0
                ? CompletableFuture.failedFuture(
                        new IOException("node " + member.id() + " has not written its snapshot: " + now.problem()))
                : query(ids.data(group), member, index, POLL)
                        .thenCompose(next -> reached(group, member, next, index, deadline));
    }

    private CompletableFuture<SnapshotProgress> query(UUID group, RaftMember member, long index, Duration delay) {
        return peers.queryLater(group, member, new ReplicaQuery.TakeSnapshot(index), delay)
                .thenApply(answer -> RecordJson.read(answer, SnapshotProgress.class, RecordJson.Unknown.IGNORE));
    }

    private <T> T get(CompletableFuture<T> answer) throws IOException {
        return peers.await(answer, TIMEOUT);
    }
}
