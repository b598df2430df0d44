package io.takhin.daemon.metrics;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.MirrorLag;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.NodeMetrics.Certificate;
import io.takhin.common.admin.metrics.NodeMetrics.MemoryPool;
import io.takhin.common.admin.metrics.OfflineReplicas;
import io.takhin.common.admin.metrics.ProcessMetrics;
import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.common.admin.mirror.MirrorStatus;
import java.util.List;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;

/** Formats a reading as samples of the {@link Metric}s, in Prometheus's text format 0.0.4. */
public final class PrometheusText {

    private static final double MS_PER_SECOND = 1e3;
    private static final double US_PER_SECOND = 1e6;
    private static final List<Double> BOUNDS = List.of(
            0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0);

    private final Exposition text = new Exposition();

    private PrometheusText() {}

    /** Formats the metrics of a node, and the problems of its cluster. */
    public static String of(NodeMetrics metrics, List<Health.Reason> problems) {
        var writer = new PrometheusText();
        writer.node(metrics, problems);
        writer.clients(metrics);
        writer.consumerGroups(metrics);
        writer.topics(metrics);
        writer.offline(metrics.offlineReplicas());
        writer.text.add(Metric.REPLICAS_REPAIRED, metrics.repairedReplicas());
        writer.raftGroups(metrics.groups());
        writer.disk(metrics.disk());
        if (metrics.backup() != null) {
            writer.backup(metrics.backup(), metrics);
        }
        writer.mirrors(metrics.mirrors());
        writer.process(metrics.process());
        writer.memory(metrics.memory());
        return writer.text.toString();
    }

    private void node(NodeMetrics metrics, List<Health.Reason> problems) {
        text.add(Metric.INFO, 1, metrics.nodeId(), metrics.version());
        text.add(Metric.READY, metrics.ready() ? 1 : 0);
        each(Metric.PROBE_SUCCESS, metrics.checks(), NodeMetrics.Check::name, check -> check.passed() ? 1 : 0);
        for (var kind : Problem.values()) {
            boolean present = problems.stream().anyMatch(reason -> reason.is(kind));
            text.add(Metric.PROBLEM, present ? 1 : 0, kind.code(), kind.severity());
        }
        text.add(Metric.UPTIME, metrics.uptimeMs() / MS_PER_SECOND);
        each(
                Metric.CERTIFICATE_EXPIRY,
                metrics.certificates(),
                Certificate::name,
                certificate -> certificate.expiresAtMs() / MS_PER_SECOND);
    }

    private void clients(NodeMetrics metrics) {
        var connections = metrics.connections();
        text.add(Metric.CONNECTIONS, connections.kafka(), "kafka");
        text.add(Metric.CONNECTIONS, connections.admin(), "admin");
        text.add(Metric.CONNECTIONS_MAX, connections.kafkaMax(), "kafka");
        text.add(Metric.CONNECTIONS_MAX, connections.adminMax(), "admin");
        text.add(Metric.LOGINS_FAILED, metrics.failedLogins());
        text.add(Metric.DENIED, metrics.deniedRequests());
        text.add(Metric.THROTTLED, metrics.throttledMs() / MS_PER_SECOND);
        text.add(Metric.APPENDS_IN_FLIGHT, metrics.appends().inFlight());
        text.add(Metric.APPENDS_IN_FLIGHT_BYTES, metrics.appends().inFlightBytes());
        latency(metrics.commit());
    }

    private void latency(Latency commit) {
        for (double bound : BOUNDS) {
            long within = commit.buckets().stream()
                    .filter(bucket -> bucket.upToUs() <= bound * US_PER_SECOND)
                    .mapToLong(Latency.Bucket::count)
                    .sum();
            text.bucket(Metric.COMMIT, Exposition.number(bound), within);
        }
        text.bucket(Metric.COMMIT, "+Inf", commit.count());
        text.total(Metric.COMMIT, commit.sumUs() / US_PER_SECOND, commit.count());
    }

    private void consumerGroups(NodeMetrics metrics) {
        for (var lag : metrics.consumerLag()) {
            text.add(Metric.LAG_RECORDS, lag.records(), lag.group(), lag.topic());
        }
        for (var lag : metrics.consumerLag()) {
            text.add(Metric.LAG_SECONDS, lag.ageMs() / MS_PER_SECOND, lag.group(), lag.topic());
        }
        text.add(Metric.LAG_LEFT_OUT, metrics.consumerLagLeftOut());
        each(
                Metric.SHARE_RECORDS,
                metrics.shareRecords(),
                NodeMetrics.ShareRecords::event,
                NodeMetrics.ShareRecords::count);
    }

    private void topics(NodeMetrics metrics) {
        topics(Metric.TOPIC_PARTITIONS, metrics, TopicMetrics::partitions);
        topics(Metric.TOPIC_LEADS, metrics, TopicMetrics::leads);
        topics(Metric.TOPIC_BYTES, metrics, TopicMetrics::sizeBytes);
        topics(Metric.TOPIC_APPENDS, metrics, TopicMetrics::appends);
        topics(Metric.TOPIC_SCHEMA_VIOLATIONS, metrics, TopicMetrics::schemaViolations);
        topics(Metric.TOPIC_APPEND_ERRORS, metrics, TopicMetrics::appendErrors);
        topics(Metric.TOPIC_RECORDS_IN, metrics, TopicMetrics::recordsIn);
        topics(Metric.TOPIC_BYTES_IN, metrics, TopicMetrics::bytesIn);
        topics(Metric.TOPIC_READS, metrics, TopicMetrics::reads);
        topics(Metric.TOPIC_READ_ERRORS, metrics, TopicMetrics::readErrors);
        topics(Metric.TOPIC_BYTES_OUT, metrics, TopicMetrics::bytesOut);
        text.add(Metric.TOPICS_LEFT_OUT, metrics.topicsLeftOut());
    }

    private void topics(Metric metric, NodeMetrics metrics, ToDoubleFunction<TopicMetrics> value) {
        each(metric, metrics.topics(), TopicMetrics::name, value);
    }

    private void offline(List<OfflineReplicas> causes) {
        each(Metric.REPLICAS_OFFLINE, causes, OfflineReplicas::cause, OfflineReplicas::count);
        for (var offline : causes) {
            for (var partition : offline.partitions()) {
                var number = Integer.toString(partition.partition());
                text.add(Metric.REPLICA_OFFLINE, 1, partition.topic(), number, offline.cause());
            }
        }
    }

    private void raftGroups(List<RaftGroup> groups) {
        raft(Metric.RAFT_LEADS, groups, group -> group.role().equals("leader") ? 1 : 0);
        raft(Metric.RAFT_HAS_LEADER, groups, group -> group.leader() == null ? 0 : 1);
        raft(Metric.RAFT_TERM, groups, RaftGroup::term);
        raft(Metric.RAFT_COMMIT_INDEX, groups, RaftGroup::commitIndex);
        raft(Metric.RAFT_APPLIED_INDEX, groups, RaftGroup::appliedIndex);
        raft(Metric.RAFT_PENDING, groups, RaftGroup::pending);
        raft(Metric.RAFT_COPIED, groups, RaftGroup::copiedBytes);
        var snapshotted =
                groups.stream().filter(group -> group.snapshotAtMs() > 0).toList();
        raft(Metric.RAFT_SNAPSHOT, snapshotted, group -> group.snapshotAtMs() / MS_PER_SECOND);
        for (var group : groups) {
            for (var follower : group.followers()) {
                text.add(Metric.RAFT_FOLLOWER_LAG, follower.lagEntries(), group.name(), follower.nodeId());
            }
        }
    }

    private void raft(Metric metric, List<RaftGroup> groups, ToDoubleFunction<RaftGroup> value) {
        each(metric, groups, RaftGroup::name, value);
    }

    private void disk(NodeMetrics.Disk disk) {
        text.add(Metric.LOG_BYTES, disk.logBytes());
        text.add(Metric.DISK_FREE, disk.freeBytes());
        text.add(Metric.DISK_TOTAL, disk.totalBytes());
        text.add(Metric.DISK_RESERVE, disk.reserveBytes());
    }

    private void backup(BackupMetrics backup, NodeMetrics metrics) {
        var progress = backup.progress();
        // Without a restore point, report the uptime as the age: nothing written since the start can be restored.
        text.add(Metric.BACKUP_AGE, (progress.ageMs() < 0 ? metrics.uptimeMs() : progress.ageMs()) / MS_PER_SECOND);
        text.add(Metric.BACKUP_REHEARSED, progress.rehearsedMs() / MS_PER_SECOND);
        text.add(Metric.BACKUP_PENDING, progress.pendingBytes());
        text.add(Metric.BACKUP_BYTES, backup.storedBytes());
        text.add(Metric.BACKUP_REQUESTS, backup.requests());
        text.add(Metric.BACKUP_ERRORS, backup.errors());
    }

    private void mirrors(List<MirrorLag> lags) {
        lags.forEach(lag -> text.add(
                Metric.MIRROR_CURRENT, lag.state() == MirrorStatus.State.CURRENT ? 1 : 0, lag.mirror(), lag.topic()));
        for (var lag : lags) {
            if (lag.records() != null) {
                text.add(Metric.MIRROR_LAG_RECORDS, lag.records().longValue(), lag.mirror(), lag.topic());
            }
        }
        for (var lag : lags) {
            if (lag.ms() != null) {
                text.add(Metric.MIRROR_LAG_SECONDS, lag.ms() / MS_PER_SECOND, lag.mirror(), lag.topic());
            }
        }
    }

    private void process(ProcessMetrics process) {
        text.add(Metric.CPU, process.cpuMs() / MS_PER_SECOND);
        text.add(Metric.OPEN_FILES, process.openFiles());
        text.add(Metric.OPEN_FILES_MAX, process.openFilesMax());
        text.add(Metric.MAPPINGS, process.mappings());
        text.add(Metric.MAPPINGS_MAX, process.mappingsMax());
        text.add(Metric.RESIDENT, process.residentBytes());
        text.add(Metric.HEAP_USED, process.heapUsedBytes());
        text.add(Metric.HEAP_MAX, process.heapMaxBytes());
        text.add(Metric.DIRECT, process.directBytes());
        text.add(Metric.THREADS, process.threads());
        text.add(Metric.GC, process.gcCount());
        text.add(Metric.GC_SECONDS, process.gcMs() / MS_PER_SECOND);
    }

    private void memory(List<MemoryPool> pools) {
        each(Metric.POOL_USED, pools, MemoryPool::name, MemoryPool::usedBytes);
        each(Metric.POOL_MAX, pools, MemoryPool::name, MemoryPool::maxBytes);
        each(Metric.POOL_REFUSALS, pools, MemoryPool::name, MemoryPool::refusals);
    }

    /** Writes a sample for each element, with the element's name as the only label. */
    private <T> void each(Metric metric, List<T> elements, Function<T, String> name, ToDoubleFunction<T> value) {
        elements.forEach(element -> text.add(metric, value.applyAsDouble(element), name.apply(element)));
    }
}
