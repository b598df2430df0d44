package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.ProcessMetrics;
import io.takhin.daemon.port.NodeReports;
import java.util.List;

/** A node without metrics. Reports the requested number of topics as its uptime. */
final class FakeReports implements NodeReports {

    @Override
    public int acknowledge(boolean deleteUnreadable) {
        return 0;
    }

    @Override
    public List<Health.Reason> faults() {
        return List.of();
    }

    @Override
    public NodeMetrics metrics(int maxTopics, int adminConnections) {
        return new NodeMetrics(
                "1",
                "1.2.3",
                0,
                maxTopics,
                true,
                new NodeMetrics.Connections(0, adminConnections, 0, 0),
                new NodeMetrics.Appends(0, 0),
                Latency.NONE,
                List.of(),
                0,
                List.of(),
                new NodeMetrics.Disk(0, 0, 0, 0),
                new ProcessMetrics(1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
                List.of(),
                0,
                0,
                0,
                List.of(),
                0,
                List.of(),
                List.of(),
                0,
                null,
                List.of(),
                List.of(),
                List.of());
    }

    @Override
    public MetricsHistory.Reply history(long sinceMs) {
        var none = List.<Long>of();
        return new MetricsHistory.Reply("1", 5000, none, none, none, none, none, none, none, none, none);
    }

    @Override
    public ConsumerGroupLagHistory.Reply lagHistory(String group, long sinceMs) {
        return new ConsumerGroupLagHistory.Reply(List.of(), List.of());
    }

    @Override
    public String prometheus(NodeMetrics metrics, List<Health.Reason> problems) {
        return "takhin_connections " + metrics.connections().admin() + "\n";
    }

    @Override
    public NodeConfig.Reply config() {
        return new NodeConfig.Reply("1", List.of());
    }

    @Override
    public DebugDump dump() {
        return new DebugDump("1", List.of(new DebugDump.File("log.txt", "a line\n")));
    }
}
