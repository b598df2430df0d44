package io.takhin.daemon.metrics;

import io.takhin.daemon.metrics.Metric.Subject;
import java.util.List;

/** The panels of the dashboard. */
final class Panels {

    /** The series of the nodes that the dashboard's variables select. */
    private static final String SELECTED = "{job=\"$job\",instance=~\"$instance\"}";

    /**
     * A graph.
     *
     * @param subject its row
     * @param unit Grafana's name of the unit
     * @param legend the legend of a series, with labels in double braces
     * @param expression in PromQL
     */
    record Panel(Subject subject, String title, String unit, String legend, String expression) {}

    private Panels() {}

    static List<Panel> all() {
        return List.of(
                new Panel(Subject.NODE, "Nodes ready", "short", "ready", "sum(" + of(Metric.READY) + ")"),
                new Panel(
                        Subject.NODE,
                        "Versions",
                        "short",
                        "{{version}}",
                        "count by (version) (" + of(Metric.INFO) + ")"),
                new Panel(
                        Subject.NODE,
                        "Failing checks of the client probe",
                        "short",
                        "{{check}}",
                        "sum by (check) (1 - " + of(Metric.PROBE_SUCCESS) + ")"),
                new Panel(Subject.NODE, "Uptime", "s", "{{instance}}", of(Metric.UPTIME)),
                new Panel(
                        Subject.NODE,
                        "Time until certificates expire",
                        "s",
                        "{{instance}} {{certificate}}",
                        of(Metric.CERTIFICATE_EXPIRY) + " - time()"),
                new Panel(
                        Subject.CLIENTS,
                        "Records appended",
                        "cps",
                        "records",
                        "sum(" + rate(Metric.TOPIC_RECORDS_IN) + ")"),
                latency("0.5", "Commit latency, median"),
                latency("0.99", "Commit latency, 99th percentile"),
                new Panel(Subject.CLIENTS, "Connections", "short", "{{instance}} {{listener}}", of(Metric.CONNECTIONS)),
                new Panel(Subject.CLIENTS, "Appends in flight", "short", "{{instance}}", of(Metric.APPENDS_IN_FLIGHT)),
                new Panel(Subject.CLIENTS, "Failed logins", "cps", "{{instance}}", rate(Metric.LOGINS_FAILED)),
                new Panel(Subject.CLIENTS, "Requests without permission", "cps", "{{instance}}", rate(Metric.DENIED)),
                new Panel(Subject.CLIENTS, "Throttled by quotas", "s", "{{instance}}", rate(Metric.THROTTLED)),
                new Panel(
                        Subject.GROUPS, "Lag in records", "short", "{{group}} {{topic}}", top(lag(Metric.LAG_RECORDS))),
                new Panel(Subject.GROUPS, "Lag in time", "s", "{{group}} {{topic}}", top(lag(Metric.LAG_SECONDS))),
                byTopic("Bytes appended", "Bps", Metric.TOPIC_BYTES_IN),
                byTopic("Bytes read", "Bps", Metric.TOPIC_BYTES_OUT),
                byTopic("Failed appends", "cps", Metric.TOPIC_APPEND_ERRORS),
                byTopic("Failed reads", "cps", Metric.TOPIC_READ_ERRORS),
                new Panel(
                        Subject.TOPICS,
                        "Size of a replica",
                        "bytes",
                        "{{topic}}",
                        top("max by (topic) (" + of(Metric.TOPIC_BYTES) + ")")),
                new Panel(
                        Subject.REPLICATION,
                        "Offline replicas",
                        "short",
                        "{{instance}} {{cause}}",
                        of(Metric.REPLICAS_OFFLINE)),
                new Panel(
                        Subject.REPLICATION,
                        "Raft groups led",
                        "short",
                        "{{instance}}",
                        "sum by (instance) (" + of(Metric.RAFT_LEADS) + ")"),
                new Panel(
                        Subject.REPLICATION,
                        "Follower lag in entries",
                        "short",
                        "{{raft_group}} node {{follower}}",
                        "max by (raft_group, follower) (" + of(Metric.RAFT_FOLLOWER_LAG) + ")"),
                new Panel(
                        Subject.REPLICATION,
                        "Time since the last snapshot",
                        "s",
                        "{{instance}} {{raft_group}}",
                        "time() - " + of(Metric.RAFT_SNAPSHOT)),
                new Panel(
                        Subject.DISK,
                        "Free space above the reserve",
                        "bytes",
                        "{{instance}}",
                        of(Metric.DISK_FREE) + " - " + of(Metric.DISK_RESERVE)),
                new Panel(Subject.DISK, "Size of the partition logs", "bytes", "{{instance}}", of(Metric.LOG_BYTES)),
                new Panel(
                        Subject.BACKUP, "Age of the newest restore point", "s", "{{instance}}", of(Metric.BACKUP_AGE)),
                new Panel(Subject.BACKUP, "Bytes stored", "Bps", "{{instance}}", rate(Metric.BACKUP_BYTES)),
                new Panel(
                        Subject.MIRRORS,
                        "Lag of mirrors",
                        "s",
                        "{{mirror}} {{topic}} {{instance}}",
                        of(Metric.MIRROR_LAG_SECONDS)),
                new Panel(Subject.PROCESS, "CPU cores used", "short", "{{instance}}", rate(Metric.CPU)),
                new Panel(Subject.PROCESS, "Heap in use", "bytes", "{{instance}}", of(Metric.HEAP_USED)),
                share("Memory pools in use", "{{instance}} {{pool}}", Metric.POOL_USED, Metric.POOL_MAX),
                share("File descriptors in use", "{{instance}}", Metric.OPEN_FILES, Metric.OPEN_FILES_MAX),
                share("Memory mappings in use", "{{instance}}", Metric.MAPPINGS, Metric.MAPPINGS_MAX),
                new Panel(
                        Subject.PROCESS,
                        "Time in garbage collection",
                        "percentunit",
                        "{{instance}}",
                        rate(Metric.GC_SECONDS)));
    }

    private static Panel latency(String quantile, String title) {
        var buckets = Metric.COMMIT.id() + "_bucket" + SELECTED;
        return new Panel(
                Subject.CLIENTS,
                title,
                "s",
                "{{instance}}",
                "histogram_quantile(" + quantile + ", sum by (instance, le) (rate(" + buckets
                        + "[$__rate_interval])))");
    }

    private static Panel byTopic(String title, String unit, Metric metric) {
        return new Panel(Subject.TOPICS, title, unit, "{{topic}}", top("sum by (topic) (" + rate(metric) + ")"));
    }

    private static Panel share(String title, String legend, Metric used, Metric max) {
        return new Panel(Subject.PROCESS, title, "percentunit", legend, of(used) + " / " + of(max));
    }

    /** A consumer group's coordinator may have moved a moment ago. */
    private static String lag(Metric metric) {
        return "max by (group, topic) (" + of(metric) + ")";
    }

    private static String top(String expression) {
        return "topk(20, " + expression + ")";
    }

    private static String rate(Metric metric) {
        return "rate(" + of(metric) + "[$__rate_interval])";
    }

    private static String of(Metric metric) {
        return metric.id() + SELECTED;
    }
}
