package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.security.CaCreate;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The dashboard and the alert rules that are shipped, with a real Prometheus that scrapes a cluster under load. */
@Tag("soak")
class MonitoringIT {

    private static final Path SHIPPED = Clone.file("packaging/monitoring");
    private static final Pattern PANEL = Pattern.compile("\"expr\": \"((?:[^\"\\\\]|\\\\.)*)\"");
    private static final Pattern RULE = Pattern.compile("(?m)^ +expr: '(.*) (?:==|<=|<|>) [^()\\n]*'$");
    private static final Pattern ALERT = Pattern.compile(" - alert: (\\w+)");

    /**
     * Thresholds that take up to an hour, thousands of entries or of files, or many slow logins to exceed, and lower
     * ones.
     */
    private static final Map<String, String> LOWERED = Map.of(
            " > 3600'", " > 1'",
            " > 900'", " > 1'",
            " > 10000'", " > 0'",
            " > 0.2'", " > 0'",
            " > 50'", " > 0'",
            "takhin_mappings_max > 0.8'", "takhin_mappings_max > 0'");

    /** The alerts that one dead node does not cause. */
    private static final Set<String> LATER =
            Set.of("TakhinReplicaOffline", "TakhinNodeNotReady", "TakhinRaftGroupWithoutLeader");

    @TempDir
    private Path directory;

    @Test
    void hasDataForEachPanelAndFiresEachAlertByItsCause() throws Exception {
        assumeTrue(PrometheusProcess.isInstalled(), "Prometheus is not installed: apt-get install prometheus");
        try (var cluster = new ProcessCluster(directory, 3);
                var trouble = new NodeTrouble(cluster)) {
            // Given
            var backup = Files.createDirectory(directory.resolve("backup"));
            cluster.set("TAKHIN_BACKUP_URL", backup.toUri().toString());
            trouble.start();
            cluster.call(1, SecurityMethods.CA_CREATE, new CaCreate.Request());
            var nodes = List.of(cluster.admin(1), cluster.admin(2), cluster.admin(3));
            var rules = Files.readString(SHIPPED.resolve("takhin-alerts.yaml"));
            try (var prometheus = PrometheusProcess.start(directory, nodes, atOnce(rules))) {
                awaitData(cluster, prometheus, expressions(rules));
                var failed = prometheus.failedRules();
                var silent = ALERT.matcher(rules)
                        .results()
                        .map(found -> found.group(1))
                        .collect(Collectors.toCollection(ArrayList::new));

                // When
                trouble.cause();
                // Then
                assertEquals("", failed);
                try {
                    cluster.await("all alerts except " + LATER, () -> {
                        trouble.send();
                        return LATER.containsAll(silent(silent, prometheus));
                    });
                } catch (AssertionError e) {
                    throw new AssertionError("did not fire: " + silent, e);
                }

                // When
                trouble.damageLog();
                // Then
                cluster.await(
                        "TakhinReplicaOffline",
                        () -> !silent(silent, prometheus).contains("TakhinReplicaOffline"));

                // When
                cluster.kill(2);
                cluster.kill(3);
                // Then
                cluster.await("all alerts", () -> silent(silent, prometheus).isEmpty());
            }
        }
    }

    /** Removes the alerts that have fired; some of their causes end by themselves. */
    private static List<String> silent(List<String> alerts, PrometheusProcess prometheus) {
        alerts.removeIf(alert -> prometheus.hasData("max_over_time(ALERTS{alertname=\"" + alert + "\"}[10m])"));
        return alerts;
    }

    /** Waits under load until each expression has a value. */
    private static void awaitData(ProcessCluster cluster, PrometheusProcess prometheus, List<String> expressions)
            throws Exception {
        try (var producer = producer(cluster)) {
            long longAgoMs = System.currentTimeMillis() - Duration.ofHours(1).toMillis();
            producer.send(new ProducerRecord<>("orders", 0, longAgoMs, "", "first"))
                    .get();
            commit(cluster);
            cluster.call(1, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("", false));
            var missing = new ArrayList<>(expressions);
            try {
                cluster.await("data for each expression", () -> {
                    var _ = producer.send(new ProducerRecord<>("orders", "more"));
                    missing.removeIf(prometheus::hasData);
                    return missing.isEmpty();
                });
            } catch (AssertionError e) {
                throw new AssertionError("no data for " + missing, e);
            }
        }
    }

    /** What the panels show and what the rules compare. */
    private static List<String> expressions(String rules) throws IOException {
        var panels = PANEL.matcher(Files.readString(SHIPPED.resolve("takhin-dashboard.json")))
                .results()
                .map(found -> found.group(1)
                        .replace("\\\"", "\"")
                        .replace("$job", "takhin")
                        .replace("$instance", ".+")
                        .replace("$__rate_interval", "10s"))
                .toList();
        var compared =
                RULE.matcher(rules).results().map(found -> found.group(1)).toList();
        assertTrue(panels.size() > 20, "panels found: " + panels.size());
        assertEquals(rules.split(" - alert: ", -1).length - 1, compared.size(), "rules found");
        var all = new ArrayList<>(panels);
        all.addAll(compared);
        return all;
    }

    /** The same rules with {@link #LOWERED} thresholds and without the time that their condition has to hold. */
    private static String atOnce(String rules) {
        var text = rules.replaceAll("(?m)^( +for: ).*$", "$10s");
        for (var lowered : LOWERED.entrySet()) {
            assertTrue(text.contains(lowered.getKey()), lowered.getKey());
            text = text.replace(lowered.getKey(), lowered.getValue());
        }
        return text;
    }

    private static KafkaProducer<String, String> producer(ProcessCluster cluster) {
        return new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.kafka(1)), new StringSerializer(), new StringSerializer());
    }

    /** A group that has read nothing yet. */
    private static void commit(ProcessCluster cluster) {
        var config = Map.<String, Object>of("bootstrap.servers", cluster.kafka(1), "group.id", "billing");
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.commitSync(
                    Map.of(new TopicPartition("orders", 0), new OffsetAndMetadata(0)), Duration.ofSeconds(60));
        }
    }
}
