package io.takhin.daemon.cluster.group;

import io.takhin.daemon.core.Outcome;
import io.takhin.raft.group.RaftReplica;
import io.takhin.raft.group.RaftSettings;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/**
 * The Raft groups that this node has not caught up with since its start. Until then its state may be outdated, so it
 * answers "not ready" instead of "not found". Thread-safe.
 */
public final class StartupCatchUp {

    /**
     * The timeout of one attempt. Each attempt waits for the commit index that the leader had when the attempt began,
     * so a retry has more entries to wait for.
     */
    private static final Duration ATTEMPT = RaftSettings.READ_TIMEOUT;

    private final RaftGroups groups;
    private final Duration takeoverMax;
    private final BooleanSupplier closed;
    private final Runnable done;
    private final Set<RaftGroupMember<?>> lagging = ConcurrentHashMap.newKeySet();

    /**
     * Starts with all groups lagging, until each {@linkplain RaftGroupMember#canTakeOver can take over}. {@code done}
     * runs after the last one, on a thread that must not block.
     */
    public StartupCatchUp(RaftGroups groups, Duration takeoverMax, BooleanSupplier closed, Runnable done) {
        this.takeoverMax = takeoverMax;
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
        // More entries are committed while a replica catches up, so it must then show that it keeps up.
        var keepsUp = group.client()
                .barrier(ATTEMPT)
                .thenCompose(outcome -> outcome instanceof Outcome.Done<Boolean>
                        ? group.canTakeOver(takeoverMax)
                        : CompletableFuture.completedFuture(false));
        var _ = keepsUp.thenAccept(caughtUp -> {
            if (caughtUp || !groups.serves(group)) {
                if (lagging.remove(group) && lagging.isEmpty()) {
                    done.run();
                }
                groups.signals().clusterChanged();
            } else if (!closed.getAsBoolean()) {
                await(group);
            }
        });
    }

    /**
     * How far a replica has caught up, for users.
     *
     * @param applied the index of its last applied entry, -1 for none
     * @param committed the highest known commit index, -1 for none
     * @param copiedBytes the size of what it has copied from other replicas, as it does with a snapshot
     */
    public static String progress(long applied, long committed, long copiedBytes) {
        var position = committed > applied
                ? "at entry " + Math.max(0, applied) + " of " + committed
                : "at entry " + Math.max(0, applied) + ", waiting for the leader to confirm that";
        return copiedBytes > 0 ? position + ", " + Math.ceilDiv(copiedBytes, 1 << 20) + " MiB copied" : position;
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
