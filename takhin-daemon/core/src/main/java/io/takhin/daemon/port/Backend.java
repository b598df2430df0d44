package io.takhin.daemon.port;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.CommandReply;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The interface through which all protocol handlers read and write, in parts: a handler takes the part that it needs.
 * It is the same in a cluster and on a standalone node.
 *
 * <p>Thread-safe. Methods return immediately. A refusal is {@link Outcome.Rejected}, not an exception, and a lost
 * answer is {@link Outcome.Unknown}. A future fails only after an internal error. Futures complete on threads of the
 * backend, so callers must run longer work on their own executors. Every future completes by its deadline or by
 * {@link #close}.
 *
 * <p>Durability: a metadata change that is {@link Outcome.Done} survives kill -9 and power loss. An append is as
 * durable as the flush policy or the quorum.
 */
public interface Backend extends RecordBatches, Partitions, Metadata, AutoCloseable {

    /**
     * Whether this node reaches no majority of its cluster, so that Kafka clients should use other nodes. Does not
     * block.
     */
    default boolean isIsolated() {
        return false;
    }

    /**
     * Whether the cluster has had no change and no problem for some time. {@link #onCluster} signals when that ends.
     * Does not block.
     */
    default boolean isAtRest() {
        return true;
    }

    /**
     * The latest time that the wall clocks of a majority of the voters have reached, in ms since the epoch; 0 while no
     * majority answers. On a standalone node, it is the time of the node's own clock. Does not block.
     */
    default long majorityTimeMs() {
        return System.currentTimeMillis();
    }

    /**
     * Commits and applies an entry that changes nothing in each data group that this node leads. Returns the outcomes
     * by the name of the data group; a standalone node has none.
     */
    default Map<String, CompletableFuture<Outcome<CommandReply>>> commitEmptyEntries(Duration timeout) {
        return Map.of();
    }

    /** The connection to the other nodes. */
    default PeerLink peers() {
        return PeerLink.NONE;
    }

    /** Operator requests for the cluster itself. */
    ClusterAdmin admin();

    /**
     * Transfers all leadership to other nodes, as far as possible within a few seconds. Called before the listeners
     * stop, so that their clients learn the new leaders.
     */
    default void handOver() {}

    /**
     * Stops accepting requests, completes pending ones, and writes everything to disk. Idempotent; takes at most a
     * minute.
     */
    @Override
    void close();
}
