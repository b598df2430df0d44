package io.takhin.daemon.port;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports about a node except its topics. Thread-safe; a call may take some hundred ms. */
public interface NodeReports {

    /**
     * Acknowledges a recovery, skipped entries and repaired replicas, which are no longer reported; returns their
     * number.
     *
     * @param deleteUnreadable whether to delete the records that the coordinators of this node can't read, too
     */
    int acknowledge(boolean deleteUnreadable);

    /** Problems of the node below the backend, such as an I/O error. */
    List<Health.Reason> faults();

    /** Completes when {@link #faults} has the first results of the client probe, or at once during the node's start. */
    default CompletableFuture<Void> probed() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * The node's counters and current state.
     *
     * @param maxTopics maximum number of topics, the busiest ones first
     * @param adminConnections the number of connected admin clients
     */
    NodeMetrics metrics(int maxTopics, int adminConnections);

    /** What happened on the node in the last hour, after a time in ms since the epoch. */
    MetricsHistory.Reply history(long sinceMs);

    /**
     * The lag of a consumer group in the last hour, if this node coordinates it, after a time in ms since the epoch.
     */
    ConsumerGroupLagHistory.Reply lagHistory(String group, long sinceMs);

    /** Metrics in Prometheus's text format 0.0.4. */
    String prometheus(NodeMetrics metrics, List<Health.Reason> problems);

    /** The effective settings, without secrets. */
    NodeConfig.Reply config();

    /** Diagnostics for a debug bundle, without secrets. */
    DebugDump dump();
}
