package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** The page of metrics that is checked in is what the code says now. */
class MetricsReferenceTest {

    private static final String COMMAND = "mvn -pl takhin-daemon/app -am test -Dtest=MetricsReferenceTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path PAGE = Clone.file("docs/reference/metrics.md");

    private static final String START = """
        # Metrics

        Each node serves its metrics on the admin port at `/metrics`, in the text format of Prometheus. A test writes this page from the code.

        ```yaml
        scrape_configs:
          - job_name: takhin
            static_configs:
              - targets: ["db1:7070", "db2:7070", "db3:7070"]
        ```

        Add `scheme: https`, the cluster's CA and a [token](security.md#logins-of-commands) once the cluster enforces permissions. Its user needs `describe` on
        the cluster, on all topics and on all consumer groups: its metrics omit others. Except for `takhin_problem`, a metric describes the node that exposes it: sum counters and the topics'
        appends and reads over all nodes; take the maximum of sizes and partitions, which every replica reports.

        A scrape reads counters and no logs. Its size is bounded: the 1000 busiest topics, the 1000 largest lags by consumer group and topic, and 100 offline replicas by cause. Lag is
        measured by the node that coordinates the consumer group, every 5 s, or with pauses of up to 45 s if measuring is slow; that node may change. The age of unread records comes from the growth of the partitions that the
        coordinator has seen, and for older ones from the timestamp of their batch.

        Packages install a dashboard for Grafana 10 and newer and alert rules for Prometheus in `/usr/share/takhin/monitoring`; archives have them in `share/monitoring`. Import
        `takhin-dashboard.json` in Grafana, and name `takhin-alerts.yaml` under `rule_files` in `prometheus.yml`. The rules expect a scrape job called `takhin`.
        """;

    @Test
    void reportsEveryMetric() throws IOException {
        // When
        var page = START
                + Arrays.stream(Metric.Subject.values())
                        .map(MetricsReferenceTest::section)
                        .collect(Collectors.joining());
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.writeString(PAGE, page);
        }

        // Then
        var present = Files.exists(PAGE) ? Files.readString(PAGE) : "";
        assertEquals(page, present, () -> "docs/reference/metrics.md is stale; regenerate it: " + COMMAND);
    }

    private static String section(Metric.Subject subject) {
        return Arrays.stream(Metric.values())
                .filter(metric -> metric.subject() == subject)
                .map(MetricsReferenceTest::row)
                .collect(Collectors.joining("", """

                    ## %s

                    | metric | type | unit | labels | meaning |
                    |---|---|---|---|---|
                    """.formatted(subject.title()), ""));
    }

    private static String row(Metric metric) {
        var labels = metric.labels().stream().map(label -> "`" + label + "`").collect(Collectors.joining(", "));
        return "| `%s` | %s | %s | %s | %s |%n"
                .formatted(metric.id(), metric.type().label(), unit(metric.id()), labels, metric.help());
    }

    /** The unit: seconds, bytes, records or entries; empty if the metric has none. */
    private static String unit(String id) {
        var base = id.endsWith("_total") ? id.substring(0, id.length() - "_total".length()) : id;
        var last = base.substring(base.lastIndexOf('_') + 1);
        return List.of("seconds", "bytes", "records", "entries").contains(last) ? last : "";
    }
}
