package io.takhin.daemon.admin;

import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.group.ConsumerGroupLagHistory;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.admin.metrics.MetricsHistory;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.access.Permits;
import io.takhin.daemon.admin.access.VisibleParts;
import io.takhin.daemon.admin.http.HttpExchange;
import io.takhin.daemon.port.NodeReports;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.IntSupplier;

/** Handles the methods about the answering node, and the metrics endpoint for Prometheus. */
record NodeReportHandler(NodeReports reports, ClusterReports cluster, IntSupplier connections) {

    /** Path of the endpoint for Prometheus. */
    static final String PROMETHEUS_PATH = "/metrics";

    static final String PROMETHEUS_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    NodeMetrics metrics(NodeMetrics.Request request) {
        if (request.maxTopics() < 0 || request.maxTopics() > NodeMetrics.TOPICS_MAX) {
            throw TakhinException.of(ErrorCode.USAGE, "maxTopics must be 0 to " + NodeMetrics.TOPICS_MAX);
        }
        int maxTopics = request.maxTopics() == 0 ? NodeMetrics.TOPICS_DEFAULT : request.maxTopics();
        return reports.metrics(maxTopics, connections.getAsInt());
    }

    MetricsHistory.Reply history(MetricsHistory.Request request) {
        return reports.history(request.sinceMs());
    }

    ConsumerGroupLagHistory.Reply lagHistory(ConsumerGroupLagHistory.Request request) {
        return reports.lagHistory(request.name(), request.sinceMs());
    }

    HealthAcknowledge.Reply acknowledge(HealthAcknowledge.Request request) {
        return new HealthAcknowledge.Reply(reports.acknowledge(Boolean.TRUE.equals(request.deleteUnreadable())));
    }

    NodeConfig.Reply config() {
        return reports.config();
    }

    DebugDump dump() {
        return reports.dump();
    }

    /** Sends the metrics that the client may see as Prometheus text; returns its size in bytes. */
    int prometheus(HttpExchange exchange, Permits permits) throws IOException {
        var metrics = VisibleParts.of(permits, metrics(new NodeMetrics.Request(0)));
        var text = reports.prometheus(metrics, cluster.health().problems()).getBytes(StandardCharsets.UTF_8);
        exchange.respond(200, PROMETHEUS_TYPE, text);
        return text.length;
    }
}
