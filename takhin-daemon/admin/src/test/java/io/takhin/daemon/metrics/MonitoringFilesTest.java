package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.daemon.metrics.Alerts.Alert;
import io.takhin.daemon.metrics.Alerts.Series;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files in packaging/monitoring are made from the metrics as they are now. */
class MonitoringFilesTest {

    private static final String COMMAND = "mvn -pl takhin-daemon/app -am test -Dtest=MonitoringFilesTest"
            + " -Dsurefire.failIfNoSpecifiedTests=false -Dtakhin.references=write";

    /** Tests run in their module's directory. */
    private static final Path DIRECTORY = Clone.file("packaging/monitoring");

    @TempDir
    private Path directory;

    private static void check(Path file, String text) throws IOException {
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.createDirectories(DIRECTORY);
            Files.writeString(file, text);
        }
        var present = Files.exists(file) ? Files.readString(file) : "";
        assertEquals(text, present, () -> file + " is stale; regenerate it: " + COMMAND);
    }

    @Test
    void hasADashboardForGrafana() throws IOException {
        check(DIRECTORY.resolve("takhin-dashboard.json"), Dashboard.json(Panels.all()));
    }

    @Test
    void hasAlertRulesForPrometheus() throws IOException {
        check(DIRECTORY.resolve("takhin-alerts.yaml"), rules(Alerts.all()));
    }

    private static String rules(List<Alert> alerts) {
        return """
            # Alert rules for Prometheus; the scrape job of the nodes is called "takhin". Generated from the definitions of the metrics.
            groups:
              - name: takhin
                rules:
            """ + alerts.stream().map(MonitoringFilesTest::rule).collect(Collectors.joining("\n"));
    }

    @Test
    @Tag("long")
    void firesEachAlertWhenItsCauseIsThereAndNoneWithout() throws IOException, InterruptedException {
        // Given
        assumeTrue(Promtool.isInstalled(), "promtool is not installed: apt-get install prometheus");
        var rules = Files.writeString(directory.resolve("rules.yaml"), rules(Alerts.all()));
        var arguments = new ArrayList<>(List.of("test", "rules"));
        arguments.add(testFile(rules, test("ALERTS", Alerts.HEALTHY, "")));
        for (var alert : Alerts.all()) {
            // A test evaluates all rules of its file, so each alert has a file of its own.
            var own = Files.writeString(Files.createTempFile(directory, alert.name(), ".yaml"), rules(List.of(alert)));
            var firing = "count(ALERTS{alertname=\"" + alert.name() + "\",alertstate=\"firing\"})";
            arguments.add(testFile(own, test(firing, alert.cause(), "{labels: '{}', value: 1}")));
        }

        // When
        var invalid = Promtool.run("", "check", "rules", rules.toString());
        var failed = Promtool.run("", arguments.toArray(String[]::new));

        // Then
        assertEquals("", invalid);
        assertEquals("", failed);
    }

    /** Writes a test of a file with rules into the same directory, and returns its path. */
    private static String testFile(Path rules, String test) throws IOException {
        var text = "rule_files: [" + rules.getFileName() + "]\nevaluation_interval: 1m\ntests:\n" + test;
        return Files.writeString(rules.resolveSibling("test-" + rules.getFileName()), text)
                .toString();
    }

    private static String rule(Alert alert) {
        return """
                  - alert: %s
                    expr: '%s'
                    for: %s
                    labels:
                      severity: %s
                    annotations:
                      summary: '%s'
                      description: '%s'
            """.formatted(
                        alert.name(),
                        alert.measured() + " " + alert.condition(),
                        alert.minDuration(),
                        alert.severity(),
                        alert.summary().replace("'", "''"),
                        alert.action().replace("'", "''"));
    }

    /** What fires after two hours with these series. */
    private static String test(String expression, List<Series> series, String samples) {
        return """
              - interval: 1m
                input_series:
            %s
                promql_expr_test:
                  - expr: '%s'
                    eval_time: 119m
                    exp_samples: [%s]
            """.formatted(
                        series.stream().map(MonitoringFilesTest::series).collect(Collectors.joining("\n")),
                        expression,
                        samples);
    }

    private static String series(Series series) {
        var labels = "job=\"takhin\",instance=\"db1:7070\"" + (series.labels().isEmpty() ? "" : ",") + series.labels();
        return "      - series: '%s{%s}'%n        values: '%s'".formatted(series.name(), labels, series.values());
    }
}
