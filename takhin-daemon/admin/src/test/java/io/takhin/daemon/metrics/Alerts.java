package io.takhin.daemon.metrics;

import io.takhin.common.admin.cluster.Problem;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The alert rules. */
final class Alerts {

    /** Restricts metrics that other programs have as well to takhin's nodes. */
    private static final String ON_NODES = " and on (job, instance) " + Metric.INFO.id();

    /**
     * An alert.
     *
     * @param name its name
     * @param severity critical: clients are affected or soon will be; warning: look at it today
     * @param measured what is compared, in PromQL
     * @param condition the comparison
     * @param minDuration how long it must hold
     * @param summary what happens
     * @param action what to do
     * @param cause series with which it fires within 2 hours, for its test
     */
    record Alert(
            String name,
            String severity,
            String measured,
            String condition,
            String minDuration,
            String summary,
            String action,
            List<Series> cause) {}

    /** Samples a minute apart, in the notation of promtool. */
    record Series(String name, String labels, String values) {}

    /** A node on which no alert fires. */
    static final List<Series> HEALTHY = List.of(
            new Series("up", "", "1x120"),
            series(Metric.INFO, "node=\"1\",version=\"1.2.3\"", "1x120"),
            series(Metric.READY, "", "1x120"),
            series(Metric.PROBLEM, "code=\"link-down\",severity=\"warning\"", "0x120"),
            series(Metric.PROBE_SUCCESS, "check=\"write\"", "1x120"),
            series(Metric.RAFT_HAS_LEADER, "raft_group=\"data-0\"", "1x120"),
            series(Metric.REPLICAS_OFFLINE, "cause=\"damaged\"", "0x120"),
            series(Metric.REPLICAS_REPAIRED, "", "3x120"),
            series(Metric.BACKUP_AGE, "", "45x120"),
            series(Metric.MIRROR_CURRENT, "mirror=\"old\",topic=\"orders\"", "1x120"),
            series(Metric.BACKUP_REHEARSED, "", "0+60x120"),
            series(Metric.RAFT_FOLLOWER_LAG, "raft_group=\"data-0\",follower=\"2\"", "20x120"),
            series(Metric.RAFT_SNAPSHOT, "raft_group=\"data-0\"", "0+60x120"),
            series(Metric.RAFT_APPLIED_INDEX, "raft_group=\"data-0\"", "0+100x120"),
            // Without new entries there is nothing to write a snapshot of.
            series(Metric.RAFT_SNAPSHOT, "raft_group=\"data-1\"", "0x120"),
            series(Metric.RAFT_APPLIED_INDEX, "raft_group=\"data-1\"", "100x120"),
            series(Metric.LAG_SECONDS, "group=\"billing\",topic=\"orders\"", "5x120"),
            series(Metric.DISK_FREE, "", "500x120"),
            series(Metric.DISK_RESERVE, "", "50x120"),
            series(Metric.DISK_TOTAL, "", "1000x120"),
            series(Metric.OPEN_FILES, "", "10x120"),
            series(Metric.OPEN_FILES_MAX, "", "100x120"),
            series(Metric.MAPPINGS, "", "10x120"),
            series(Metric.MAPPINGS_MAX, "", "100x120"),
            series(Metric.CONNECTIONS, "listener=\"kafka\"", "10x120"),
            series(Metric.CONNECTIONS_MAX, "listener=\"kafka\"", "100x120"),
            series(Metric.POOL_REFUSALS, "pool=\"kafka-requests\"", "7x120"),
            series(Metric.GC_SECONDS, "", "0+1x120"),
            series(Metric.CERTIFICATE_EXPIRY, "certificate=\"kafka\"", "8640000x120"),
            series(Metric.LOGINS_FAILED, "", "0+1x120"),
            series(Metric.TOPIC_APPEND_ERRORS, "topic=\"orders\"", "3x120"),
            series(Metric.TOPIC_APPENDS, "topic=\"orders\"", "0+100x120"));

    private Alerts() {}

    static List<Alert> all() {
        return List.of(
                new Alert(
                        "TakhinNodeDown",
                        "critical",
                        "up{job=\"takhin\"}",
                        "== 0",
                        "2m",
                        "Node {{ $labels.instance }} can't be reached.",
                        "See the node's log: journalctl -u takhin.",
                        List.of(new Series("up", "", "0x120"))),
                new Alert(
                        "TakhinNodeNotReady",
                        "critical",
                        Metric.READY.id(),
                        "== 0",
                        "5m",
                        "Node {{ $labels.instance }} runs and does not serve clients.",
                        "takhin health shows the reason.",
                        List.of(series(Metric.READY, "", "0x120"))),
                new Alert(
                        "TakhinUnhealthy",
                        "critical",
                        "max by (job, code) (" + Metric.PROBLEM.id() + "{severity=\"error\"})",
                        "> 0",
                        "15m",
                        "The cluster is unhealthy: {{ $labels.code }}.",
                        nextSteps(false),
                        List.of(series(Metric.PROBLEM, "code=\"quorum-lost\",severity=\"error\"", "1x120"))),
                new Alert(
                        "TakhinHealthWarning",
                        "warning",
                        "max by (job, code) (" + Metric.PROBLEM.id() + "{severity=\"warning\"})",
                        "> 0",
                        "15m",
                        "The health has a warning: {{ $labels.code }}.",
                        nextSteps(true),
                        List.of(series(Metric.PROBLEM, "code=\"link-down\",severity=\"warning\"", "1x120"))),
                new Alert(
                        "TakhinProbeFails",
                        "critical",
                        Metric.PROBE_SUCCESS.id() + "{check!=\"ready\"}",
                        "== 0",
                        "2m",
                        "Clients of {{ $labels.instance }} are not served: the check {{ $labels.check }} fails.",
                        "takhin health shows the cause.",
                        List.of(series(Metric.PROBE_SUCCESS, "check=\"listener-default\"", "0x120"))),
                new Alert(
                        "TakhinRaftGroupWithoutLeader",
                        "critical",
                        "max by (job, raft_group) (" + Metric.RAFT_HAS_LEADER.id() + ")",
                        "== 0",
                        "1m",
                        "Raft group {{ $labels.raft_group }} has no leader: its partitions take no records.",
                        "Start the nodes that are down; takhin health shows how many are needed.",
                        List.of(series(Metric.RAFT_HAS_LEADER, "raft_group=\"data-0\"", "0x120"))),
                new Alert(
                        "TakhinReplicaOffline",
                        "critical",
                        Metric.REPLICAS_OFFLINE.id(),
                        "> 0",
                        "5m",
                        "{{ $value }} replicas on {{ $labels.instance }} are offline ({{ $labels.cause }}).",
                        "takhin health shows the reason; the replicas catch up once it is gone.",
                        List.of(series(Metric.REPLICAS_OFFLINE, "cause=\"damaged\"", "2x120"))),
                new Alert(
                        "TakhinBackupOld",
                        "critical",
                        Metric.BACKUP_AGE.id(),
                        "> 900",
                        "5m",
                        "The newest restore point of {{ $labels.instance }} is {{ $value | humanizeDuration }} old.",
                        "takhin backup status shows the reason. Raise the limit if backup.interval is longer.",
                        List.of(series(Metric.BACKUP_AGE, "", "0+60x120"))),
                new Alert(
                        "TakhinMirrorNotCurrent",
                        "warning",
                        "min by (job, mirror) (" + Metric.MIRROR_CURRENT.id() + ")",
                        "== 0",
                        "15m",
                        "Mirror {{ $labels.mirror }} lags, is paused, or has stopped.",
                        "takhin mirror status shows the topics and the reason. Silence this during the first copy.",
                        List.of(series(Metric.MIRROR_CURRENT, "mirror=\"old\",topic=\"orders\"", "0x120"))),
                new Alert(
                        "TakhinRestoreNotRehearsed",
                        "warning",
                        "time() - max by (job) (" + Metric.BACKUP_REHEARSED.id() + ")",
                        "> 691200",
                        "1h",
                        "No restore of the backup was rehearsed in the last 8 days.",
                        "Run takhin backup verify URL --restore, and schedule it once a week.",
                        List.of(series(Metric.BACKUP_REHEARSED, "", "-1000000x120"))),
                new Alert(
                        "TakhinReplicaRepaired",
                        "warning",
                        "increase(" + Metric.REPLICAS_REPAIRED.id() + "[1h])",
                        "> 0",
                        "0m",
                        "{{ $labels.instance }} had damaged replicas, which were repaired from another node.",
                        "Check the disk: takhin health names the partition, until takhin health --acknowledge.",
                        List.of(series(Metric.REPLICAS_REPAIRED, "", "0x100 1x19"))),
                new Alert(
                        "TakhinFollowerLags",
                        "warning",
                        Metric.RAFT_FOLLOWER_LAG.id(),
                        "> 10000",
                        "10m",
                        "Node {{ $labels.follower }} lags {{ $value }} entries behind in Raft group {{"
                                + " $labels.raft_group }}.",
                        "Check that the node runs, its disk and its network.",
                        List.of(series(Metric.RAFT_FOLLOWER_LAG, "raft_group=\"data-0\",follower=\"2\"", "20000x120"))),
                new Alert(
                        "TakhinSnapshotOverdue",
                        "warning",
                        "(time() - " + Metric.RAFT_SNAPSHOT.id() + ") * (delta(" + Metric.RAFT_APPLIED_INDEX.id()
                                + "[10m]) > bool 0)",
                        "> 3600",
                        "15m",
                        "Raft group {{ $labels.raft_group }} on {{ $labels.instance }} writes no snapshots: its Raft"
                                + " log grows.",
                        "Search the node's log for \"snapshot\"; offline replicas delay them as well.",
                        List.of(
                                series(Metric.RAFT_SNAPSHOT, "raft_group=\"data-0\"", "0x120"),
                                series(Metric.RAFT_APPLIED_INDEX, "raft_group=\"data-0\"", "0+100x120"))),
                new Alert(
                        "TakhinConsumerLags",
                        "warning",
                        "max by (job, group, topic) (" + Metric.LAG_SECONDS.id() + ")",
                        "> 600",
                        "10m",
                        "Consumer group {{ $labels.group }} is {{ $value | humanizeDuration }} late in {{"
                                + " $labels.topic }}.",
                        "takhin group lag {{ $labels.group }} shows partitions and members.",
                        List.of(series(Metric.LAG_SECONDS, "group=\"billing\",topic=\"orders\"", "0+60x120"))),
                new Alert(
                        "TakhinDiskFull",
                        "critical",
                        Metric.DISK_FREE.id() + " - " + Metric.DISK_RESERVE.id(),
                        "<= 0",
                        "1m",
                        "The disk of {{ $labels.instance }} is full: it refuses writes.",
                        "Enlarge the disk, delete topics, or shorten their retention.",
                        List.of(series(Metric.DISK_FREE, "", "100x120"), series(Metric.DISK_RESERVE, "", "200x120"))),
                new Alert(
                        "TakhinDiskAlmostFull",
                        "warning",
                        "clamp_min(" + Metric.DISK_FREE.id() + " - " + Metric.DISK_RESERVE.id() + ", 0) / "
                                + Metric.DISK_TOTAL.id(),
                        "< 0.1",
                        "10m",
                        "The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left.",
                        "Enlarge the disk, delete topics, or shorten their retention.",
                        List.of(
                                series(Metric.DISK_FREE, "", "100x120"),
                                series(Metric.DISK_RESERVE, "", "50x120"),
                                series(Metric.DISK_TOTAL, "", "1000x120"))),
                almostUsed(
                        "TakhinFileDescriptors",
                        "file descriptors",
                        "Raise LimitNOFILE of the service.",
                        Metric.OPEN_FILES,
                        Metric.OPEN_FILES_MAX),
                almostUsed(
                        "TakhinMemoryMappings",
                        "memory mappings",
                        "Raise vm.max_map_count with sysctl.",
                        Metric.MAPPINGS,
                        Metric.MAPPINGS_MAX),
                almostUsed(
                        "TakhinConnections",
                        "connections",
                        "Raise maxConnections of the listener.",
                        Metric.CONNECTIONS,
                        Metric.CONNECTIONS_MAX),
                new Alert(
                        "TakhinMemoryPoolExhausted",
                        "warning",
                        "increase(" + Metric.POOL_REFUSALS.id() + "[5m])",
                        "> 0",
                        "10m",
                        "Memory pool {{ $labels.pool }} on {{ $labels.instance }} is exhausted: requests are refused"
                                + " or wait.",
                        "Give the node more heap, see docs/reference/limits.md.",
                        List.of(series(Metric.POOL_REFUSALS, "pool=\"kafka-requests\"", "0+10x120"))),
                new Alert(
                        "TakhinGarbageCollection",
                        "warning",
                        "rate(" + Metric.GC_SECONDS.id() + "[5m])",
                        "> 0.2",
                        "10m",
                        "{{ $labels.instance }} spends {{ $value | humanizePercentage }} of the time in garbage"
                                + " collection.",
                        "Give the node more heap.",
                        List.of(series(Metric.GC_SECONDS, "", "0+30x120"))),
                new Alert(
                        "TakhinCertificateExpires",
                        "warning",
                        Metric.CERTIFICATE_EXPIRY.id() + " - time()",
                        "< 14 * 86400",
                        "1h",
                        "The certificate \"{{ $labels.certificate }}\" of {{ $labels.instance }} expires in {{ $value |"
                                + " humanizeDuration }}.",
                        "Replace the file; the node loads it within seconds. Certificates that the cluster issues renew"
                                + " themselves: see the log.",
                        List.of(series(Metric.CERTIFICATE_EXPIRY, "certificate=\"kafka\"", "86400x120"))),
                new Alert(
                        "TakhinLoginsFail",
                        "warning",
                        "increase(" + Metric.LOGINS_FAILED.id() + "[5m])",
                        "> 50",
                        "5m",
                        "{{ $value }} logins failed on {{ $labels.instance }} within 5 minutes.",
                        "The audit log has their addresses.",
                        List.of(series(Metric.LOGINS_FAILED, "", "0+30x120"))),
                new Alert(
                        "TakhinAppendsFail",
                        "warning",
                        "sum by (job, topic) (rate(" + Metric.TOPIC_APPEND_ERRORS.id()
                                + "[5m])) / sum by (job, topic) (rate(" + Metric.TOPIC_APPENDS.id() + "[5m]))",
                        "> 0.05",
                        "10m",
                        "{{ $value | humanizePercentage }} of the appends to {{ $labels.topic }} fail.",
                        "The producers' logs have the errors; takhin health shows problems of the cluster.",
                        List.of(
                                series(Metric.TOPIC_APPEND_ERRORS, "topic=\"orders\"", "0+10x120"),
                                series(Metric.TOPIC_APPENDS, "topic=\"orders\"", "0+100x120"))));
    }

    /** A template that selects the next step by the label {@code code}. */
    private static String nextSteps(boolean warnings) {
        return Stream.of(Problem.values())
                .filter(problem -> problem.isWarning() == warnings)
                .map(problem ->
                        "{{ if eq $labels.code \"" + problem.code() + "\" }}" + problem.nextStep() + "{{ end }}")
                .collect(Collectors.joining("", "takhin health has the details. ", ""));
    }

    private static Alert almostUsed(String name, String what, String fix, Metric used, Metric max) {
        var label = used.labels().isEmpty() ? "" : "listener=\"kafka\"";
        var share = used.id() + " / " + max.id();
        return new Alert(
                name,
                "warning",
                used.id().startsWith("takhin_") ? share : "(" + share + ON_NODES + ")",
                "> 0.8",
                "5m",
                "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its " + what + ".",
                fix,
                List.of(
                        series(used, label, "90x120"),
                        series(max, label, "100x120"),
                        series(Metric.INFO, "node=\"1\",version=\"1.2.3\"", "1x120")));
    }

    private static Series series(Metric metric, String labels, String values) {
        return new Series(metric.id(), labels, values);
    }
}
