package io.takhin.daemon.cluster.admission;

import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.cluster.status.NodeStatus.Configuration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Recognises nodes that don't belong to the cluster. That is needed because a removed node keeps a valid certificate.
 *
 * <p>A node may only be treated as removed if this node's own configuration is current. A configuration is replaced
 * only when a majority of its voters has the next one (Raft §6), so it is current if a majority of its voters reports
 * no newer one. If this node can't confirm that, because it lags or is isolated, all nodes count as members: the new
 * leader may be a node that it does not know yet. Thread-safe.
 */
final class FormerMembers {

    /**
     * How long a removed node is still served. It completes its clients' requests and exits by itself long before this.
     */
    private static final long GRACE_MS = 30_000;

    /** If this node has not compared its configuration for this long, it may be outdated. */
    private static final long COMPARED_MS = 5_000;

    private final InstantSource clock;
    private final Map<Integer, Long> lastSeen = new HashMap<>();
    private long comparedMs;
    private long unsureMs;
    private Supplier<Configuration> known = () -> Configuration.NONE;

    /** Knows no members yet. */
    FormerMembers(InstantSource clock) {
        this.clock = clock;
        this.unsureMs = clock.millis();
    }

    /**
     * Compares this node's configuration with that of others. To be called about once a second.
     *
     * @param self this node's id
     * @param own returns its current configuration, without blocking
     * @param others the current status of the other members
     */
    synchronized void update(int self, Supplier<Configuration> own, List<NodeStatus> others) {
        known = own;
        comparedMs = clock.millis();
        var current = own.get();
        if (!isNewest(self, current, others)) {
            unsureMs = comparedMs;
        }
        Stream.concat(Stream.of(current), others.stream().map(NodeStatus::configuration))
                .flatMap(FormerMembers::members)
                .forEach(id -> lastSeen.put(id, comparedMs));
        lastSeen.values().removeIf(seenMs -> comparedMs - seenMs > GRACE_MS);
    }

    private static boolean isNewest(int self, Configuration own, List<NodeStatus> others) {
        var answering = others.stream().map(NodeStatus::nodeId).collect(Collectors.toSet());
        long votes = own.voters().stream()
                .filter(voter -> voter == self || answering.contains(voter))
                .count();
        return own.applied()
                && votes > own.voters().size() / 2
                && others.stream().allMatch(other -> other.configuration().index() <= own.index());
    }

    private static Stream<Integer> members(Configuration configuration) {
        return Stream.of(configuration.voters(), configuration.learners(), configuration.pending())
                .flatMap(List::stream);
    }

    /** Whether a node is a former member: it has not been a member for a while. */
    synchronized boolean has(int nodeId) {
        long now = clock.millis();
        return now - unsureMs > GRACE_MS
                && now - comparedMs < COMPARED_MS
                && now - lastSeen.getOrDefault(nodeId, 0L) > GRACE_MS
                // Check the current configuration too, because a node that is being added sends requests before the
                // next update.
                && !known.get().has(nodeId);
    }
}
