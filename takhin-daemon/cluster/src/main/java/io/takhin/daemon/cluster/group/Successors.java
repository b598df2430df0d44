package io.takhin.daemon.cluster.group;

import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.raft.RaftMember;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * Finds the member to transfer the leadership of a Raft group to, by asking the candidates whether they
 * {@linkplain RaftGroupMember#canTakeOver can take over now}. A leader knows only what its followers have stored, but a
 * new leader serves no client until it has applied that. Thread-safe.
 *
 * @param takeoverMax how long a candidate has to catch up; the minimum election timeout
 */
public record Successors(RaftGroups groups, Peers peers, Duration takeoverMax) {

    /** A copy that gives the candidates at most this time. */
    public Successors within(Duration limit) {
        return limit.compareTo(takeoverMax) < 0 ? new Successors(groups, peers, limit) : this;
    }

    /**
     * Asks all candidates at once, and completes with the first in their order that can take over. Takes at most one
     * and a half times {@link #takeoverMax}; never fails.
     */
    public CompletableFuture<Optional<Integer>> first(UUID group, List<RaftMember> candidates) {
        var first = CompletableFuture.completedFuture(Optional.<Integer>empty());
        for (var candidate : candidates) {
            var able = canTakeOver(group, candidate);
            first = first.thenCompose(found -> found.isPresent()
                    ? CompletableFuture.completedFuture(found)
                    : able.thenApply(yes -> yes ? Optional.of(candidate.id()) : Optional.empty()));
        }
        return first;
    }

    /** Like the other overload, for a Raft group with a replica on this node and candidates given by node id. */
    public CompletableFuture<Optional<Integer>> first(RaftGroupMember<?> group, List<Integer> candidates) {
        var members = candidates.stream().flatMap(id -> group.member(id).stream());
        return first(group.id(), members.toList());
    }

    private CompletableFuture<Boolean> canTakeOver(UUID group, RaftMember candidate) {
        if (candidate.id() == groups.metadata().nodeId()) {
            // Behind NAT, a node may not reach its own address.
            return groups.of(group)
                    .map(own -> own.canTakeOver(takeoverMax))
                    .orElseGet(() -> CompletableFuture.completedFuture(false));
        }
        var answer = peers.queryLater(group, candidate, new ReplicaQuery.CanTakeOver(), Duration.ZERO)
                .thenApply(bytes -> bytes[0] == 1)
                .exceptionally(_ -> false);
        return peers.time().completeOnTimeout(answer, false, takeoverMax.plus(takeoverMax.dividedBy(2)));
    }
}
