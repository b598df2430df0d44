package io.takhin.daemon.cluster.group;

import io.takhin.daemon.core.Outcome;
import io.takhin.raft.group.RaftReplica;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The Raft groups that this node has not caught up with since its start. Until then its state may be outdated, so it
 * answers "not ready" instead of "not found". Thread-safe.
 */
public final class StartupCatchUp {

    private static final Duration ATTEMPT = Duration.ofSeconds(20);

    private final RaftGroups groups;
    private final BooleanSupplier closed;
    private final Runnable done;
    private final Set<RaftGroupMember<?>> lagging = ConcurrentHashMap.newKeySet();

    /**
     * Starts with all groups lagging, until {@link #start} and an answer of their leaders. {@code done} runs after the
     * last one, on a thread that must not block.
     */
    public StartupCatchUp(RaftGroups groups, BooleanSupplier closed, Runnable done) {
        this.done = done;
        this.groups = groups;
        this.closed = closed;
        groups.all().forEach(lagging::add);
    }

    /** Checks the groups until all have caught up. */
    public void start() {
        groups.all().forEach(this::await);
    }

    private void await(RaftGroupMember<?> group) {
        var _ = group.client().barrier(ATTEMPT).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Done<Boolean> || !groups.serves(group)) {
                if (lagging.remove(group) && lagging.isEmpty()) {
                    done.run();
                }
                groups.signals().clusterChanged();
            } else if (!closed.getAsBoolean()) {
                await(group);
            }
        });
    }

    /** The lagging groups, by name; without replicas that are being added or were removed. */
    public List<String> lagging() {
        return lagging.stream()
                .filter(groups::serves)
                .map(RaftReplica::name)
                .sorted()
                .toList();
    }
}
