package io.takhin.daemon.app;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.debug.Redaction;
import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.config.ConfigText;
import io.takhin.common.config.Configuration;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.app.health.NodeFaults;
import io.takhin.daemon.app.health.ProbeRunner;
import io.takhin.daemon.app.logging.RecentLog;
import io.takhin.daemon.app.settings.EffectiveSettings;
import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.metrics.MeteredRecords;
import io.takhin.daemon.metrics.MetricsReader;
import io.takhin.daemon.metrics.PrometheusText;
import io.takhin.daemon.metrics.ThreadDump;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NodeReports;
import java.lang.management.ManagementFactory;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reports about this node. */
final class LocalNodeReports implements NodeReports, AutoCloseable {

    private final Configuration configuration;
    private final EffectiveSettings settings;
    private final String version;
    private final NodeFaults faults;
    private final ProbeRunner probe;
    private final RecentLog log;
    private final BackendGate state;
    private final MetricsReader metrics;

    LocalNodeReports(
            EffectiveSettings settings,
            String version,
            NodeFaults faults,
            ProbeRunner probe,
            RecentLog log,
            BackendGate backend,
            MeteredRecords records,
            MetricsReader.Sources sources) {
        this.configuration = settings.loaded().configuration();
        this.settings = settings;
        this.version = version;
        this.faults = faults;
        this.probe = probe;
        this.log = log;
        this.state = backend;
        var node = new MetricsReader.Node(
                version,
                configuration.node().dataDir(),
                configuration.storage().freeSpaceReserve().bytes(),
                configuration.admin().maxConnections());
        this.metrics = new MetricsReader(node, backend, backend, records, sources, InstantSource.system());
    }

    /** Starts slow measurements in the background. */
    void start() {
        metrics.start();
    }

    @Override
    public void close() {
        metrics.close();
    }

    @Override
    public int acknowledge(boolean deleteUnreadable) {
        boolean recovered = DeletionPause.keepsCopies(state.metadata());
        if (recovered) {
            var acknowledged = state.get().acknowledgeRecovery(ChangeOptions.DEFAULT);
            var _ = Call.within(ChangeOptions.DEFAULT.timeout()).change(acknowledged);
        }
        return (recovered ? 1 : 0) + faults.acknowledge(deleteUnreadable);
    }

    @Override
    public List<Health.Reason> faults() {
        return Stream.concat(faults.reasons().stream(), probe.reasons().stream())
                .toList();
    }

    @Override
    public CompletableFuture<Void> probed() {
        return probe.firstRound();
    }

    @Override
    public NodeMetrics metrics(int maxTopics, int adminConnections) {
        return metrics.read(maxTopics, adminConnections);
    }

    @Override
    public MetricsHistory.Reply history(long sinceMs) {
        return metrics.history(sinceMs);
    }

    @Override
    public ConsumerGroupLagHistory.Reply lagHistory(String group, long sinceMs) {
        return metrics.lagHistory(group, sinceMs);
    }

    @Override
    public String prometheus(NodeMetrics reading, List<Health.Reason> problems) {
        return PrometheusText.of(reading, problems);
    }

    @Override
    public NodeConfig.Reply config() {
        return new NodeConfig.Reply(Integer.toString(configuration.node().id()), settings.in(state.metadata()));
    }

    @Override
    public DebugDump dump() {
        return new DebugDump(
                Integer.toString(configuration.node().id()),
                List.of(
                        new DebugDump.File("config.yaml", Redaction.of(ConfigText.of(configuration))),
                        new DebugDump.File("process.txt", Redaction.of(process())),
                        new DebugDump.File("raft.txt", raft()),
                        new DebugDump.File("threads.txt", ThreadDump.take()),
                        new DebugDump.File("log.txt", Redaction.of(log.text()))));
    }

    private String process() {
        var runtime = ManagementFactory.getRuntimeMXBean();
        return String.join(
                "\n",
                "takhin " + version,
                "java " + System.getProperty("java.vm.version") + ", " + System.getProperty("java.vendor"),
                "system " + System.getProperty("os.name") + " " + System.getProperty("os.version") + ", "
                        + System.getProperty("os.arch"),
                "process " + runtime.getPid() + ", started " + Instant.ofEpochMilli(runtime.getStartTime()),
                "options " + String.join(" ", runtime.getInputArguments()),
                "");
    }

    private String raft() {
        var groups = state.raftGroups();
        if (groups.isEmpty()) {
            return "no consensus: this node has no Raft groups\n";
        }
        var text = new StringBuilder();
        for (var group : groups) {
            text.append("group ").append(group.name()).append(": ").append(group.role());
            text.append(", leader ").append(Objects.requireNonNullElse(group.leader(), "none"));
            text.append(", term ").append(group.term());
            text.append(", committed ").append(group.commitIndex());
            text.append(", applied ").append(group.appliedIndex());
            text.append(", pending ").append(group.pending()).append('\n');
            for (var follower : group.followers()) {
                text.append("  node ").append(follower.nodeId());
                text.append(": committed ").append(follower.commitIndex());
                text.append(", lag ").append(follower.lagEntries()).append('\n');
            }
        }
        return text.toString();
    }
}
