package io.takhin.daemon.metrics;

import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.MirrorLag;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.NodeMetrics.Certificate;
import io.takhin.common.admin.metrics.NodeMetrics.Connections;
import io.takhin.common.admin.metrics.NodeMetrics.Disk;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.file.NodeVolumes;
import io.takhin.daemon.file.ProcessLimits;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.ListenerMismatch;
import io.takhin.daemon.port.PartitionScans;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.security.AuditTrail;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the counters and the current state of a node. Thread-safe. Queries the file system for free space. Between
 * {@link #start} and {@link #close} it also measures the lag of consumer groups.
 */
public final class MetricsReader implements AutoCloseable {

    private final Node node;
    private final ClusterState state;
    private final Supplier<Backend> backend;
    private final Meters meters;
    private final Sources sources;
    private final InstantSource clock;
    private final ConsumerLags lags;
    private final MetricsSampler sampler;
    private volatile @Nullable LogSize logSize;

    private record LogSize(long bytes, long nanos) {}

    private final History history = new History();

    /**
     * Properties of the node that a reading includes.
     *
     * @param reserveBytes minimum free disk space; below it, writes are rejected
     * @param adminConnectionsMax maximum number of connections of admin clients
     */
    public record Node(String version, Path dataDir, long reserveBytes, int adminConnectionsMax) {}

    /**
     * Sources of metrics besides the backend. Thread-safe; never block.
     *
     * @param audit denied requests and failed logins
     * @param kafkaConnections number of connections of Kafka clients
     * @param kafkaConnectionsMax its current limit
     * @param throttledMs total time for which Kafka clients were throttled
     * @param certificates the certificates that the node presents
     * @param repairedReplicas number of damaged replicas that were repaired since the start
     * @param backup what the node stores in the continuous backup, if there is one
     * @param limits the limits of this process and their usage
     * @param checks the results of the client probe
     * @param mirrors the state of the mirrored partitions that the node leads
     */
    public record Sources(
            MemoryBudget memory,
            AuditTrail audit,
            IntSupplier kafkaConnections,
            IntSupplier kafkaConnectionsMax,
            LongSupplier throttledMs,
            Supplier<List<Certificate>> certificates,
            Supplier<ConsumerGroupAdmin> groups,
            LongSupplier repairedReplicas,
            Supplier<Optional<BackupMetrics>> backup,
            Supplier<ProcessLimits> limits,
            Supplier<List<NodeMetrics.Check>> checks,
            Supplier<List<NodeMetrics.ShareRecords>> shareRecords,
            Supplier<List<MirrorLag>> mirrors) {}

    /**
     * Creates a reader for this node.
     *
     * @param state the cluster as this node knows it
     * @param backend the open backend; called only when the state has topics
     * @param records the counted appends and reads
     */
    public MetricsReader(
            Node node,
            ClusterState state,
            Supplier<Backend> backend,
            MeteredRecords records,
            Sources sources,
            InstantSource clock) {
        this.node = node;
        this.state = state;
        this.backend = backend;
        this.meters = records.meters();
        this.sources = sources;
        this.clock = clock;
        this.lags = new ConsumerLags(backend, sources.groups, clock);
        this.sampler = new MetricsSampler(lags, this::measure);
    }

    /** Starts to measure the lag of consumer groups, and to keep a history. */
    public void start() {
        sampler.start();
    }

    @Override
    public void close() {
        sampler.close();
    }

    private void measure() {
        meters.prune();
        history.add(new History.Reading(clock.millis(), meters.total(), meters.commit(), disk(state.metadata())));
    }

    /** What happened on the node in the last hour, after a time in ms since the epoch. */
    public MetricsHistory.Reply history(long sinceMs) {
        return history.since(sinceMs, Integer.toString(state.cluster().nodeId()));
    }

    /** The lag of a consumer group in the last hour, after a time in ms since the epoch. */
    public ConsumerGroupLagHistory.Reply lagHistory(String group, long sinceMs) {
        return lags.history().since(group, sinceMs);
    }

    /** Reads the metrics. With more than {@code maxTopics} topics, includes those with the most traffic. */
    public NodeMetrics read(int maxTopics, int adminConnections) {
        var image = state.metadata();

        var view = state.cluster();
        var measured = lags.view();
        var shown = busiest(image, maxTopics).map(this::topic).toList();
        return new NodeMetrics(
                Integer.toString(view.nodeId()),
                node.version(),
                clock.millis(),
                ProcessReading.uptimeMs(),
                view.ready(),
                new Connections(
                        sources.kafkaConnections.getAsInt(),
                        adminConnections,
                        sources.kafkaConnectionsMax.getAsInt(),
                        node.adminConnectionsMax()),
                meters.appends(),
                meters.commit(),
                shown.stream().sorted(Comparator.comparing(TopicMetrics::name)).toList(),
                image.topics().size() - shown.size(),
                state.raftGroups(),
                disk(image),
                ProcessReading.now(sources.limits.get()),
                sources.memory.usage().stream()
                        .map(pool -> new NodeMetrics.MemoryPool(
                                pool.name(), pool.usedBytes(), pool.bytesMax(), pool.refusals()))
                        .toList(),
                sources.audit.deniedTotal(),
                sources.audit.failedLoginsTotal(),
                sources.throttledMs.getAsLong(),
                measured.lags(),
                measured.leftOut(),
                OfflineView.of(state.offlineReplicas(), image),
                sources.certificates.get(),
                sources.repairedReplicas.getAsLong(),
                sources.backup.get().orElse(null),
                checks(view),
                sources.shareRecords.get(),
                sources.mirrors.get());
    }

    private List<NodeMetrics.Check> checks(ClusterView view) {
        var checks = new ArrayList<>(sources.checks.get());
        if (!checks.isEmpty()) {
            checks.add(new NodeMetrics.Check(
                    "matching-listeners", ListenerMismatch.among(view.nodes()).isEmpty()));
        }
        return checks;
    }

    /** The topics with the most traffic. The state of their partitions is not needed to find them. */
    private Stream<TopicState> busiest(MetadataImage image, int maxTopics) {
        record Traffic(long bytes, TopicState topic) {}
        if (image.topics().size() <= maxTopics) {
            return image.topics().stream();
        }
        return image.topics().stream()
                .map(topic -> new Traffic(meters.find(topic.id()).bytes(), topic))
                .sorted(Comparator.comparingLong(Traffic::bytes)
                        .reversed()
                        .thenComparing(traffic -> traffic.topic().name()))
                .limit(maxTopics)
                .map(Traffic::topic);
    }

    private TopicMetrics topic(TopicState topic) {
        var meter = meters.find(topic.id());
        int leads = 0;
        long sizeBytes = 0;
        long ledBytes = 0;
        for (int number = 0; number < topic.partitionCount(); number++) {
            var partition = topic.partition(number);
            long bytes = backend.get().sizeBytes(partition);
            sizeBytes += bytes;
            if (backend.get().leader(partition) instanceof Outcome.Done<PartitionLeader>(var leader) && leader.here()) {
                leads++;
                ledBytes += bytes;
            }
        }
        return meter.read(topic, leads, sizeBytes, ledBytes);
    }

    private long logBytes(MetadataImage image) {
        var last = logSize;
        if (last == null || PartitionScans.mayRepeat(image.partitionCount(), System.nanoTime() - last.nanos)) {
            last = new LogSize(
                    image.topics().stream()
                            .flatMap(TopicState::partitions)
                            .mapToLong(partition -> backend.get().sizeBytes(partition))
                            .sum(),
                    System.nanoTime());
            logSize = last;
        }
        return last.bytes;
    }

    private Disk disk(MetadataImage image) {
        long logBytes = logBytes(image);
        // The sizes are 0 after an I/O error, which the health reports.
        var directory = NodeVolumes.fullest(node.dataDir());
        return new Disk(logBytes, directory.getUsableSpace(), directory.getTotalSpace(), node.reserveBytes());
    }
}
