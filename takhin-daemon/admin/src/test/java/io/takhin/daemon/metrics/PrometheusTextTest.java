package io.takhin.daemon.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.metrics.BackupMetrics;
import io.takhin.common.admin.metrics.BackupProgress;
import io.takhin.common.admin.metrics.ConsumerLag;
import io.takhin.common.admin.metrics.Latency;
import io.takhin.common.admin.metrics.MirrorLag;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.metrics.OfflineReplicas;
import io.takhin.common.admin.metrics.ProcessMetrics;
import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.admin.metrics.TopicMetrics;
import io.takhin.common.admin.mirror.MirrorStatus;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class PrometheusTextTest {

    private static final NodeMetrics METRICS = new NodeMetrics(
            "1",
            "1.2.3",
            1_769_860_800_000L,
            61_500,
            true,
            new NodeMetrics.Connections(3, 1, 10_000, 256),
            new NodeMetrics.Appends(2, 4096),
            new Latency(
                    7,
                    31_500,
                    List.of(new Latency.Bucket(480, 3), new Latency.Bucket(5000, 3), new Latency.Bucket(20_000, 1))),
            List.of(
                    new TopicMetrics("clicks", 1, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0),
                    new TopicMetrics("orders", 6, 2, 123_456, 40, 1, 4000, 99_000, 17, 2, 55_000, 41_000, 0)),
            12,
            List.of(new RaftGroup(
                    "data-0",
                    "leader",
                    "1",
                    4,
                    1000,
                    999,
                    3,
                    List.of(new RaftGroup.Follower("2", 990, 12)),
                    1_769_860_790_500L,
                    4096)),
            new NodeMetrics.Disk(123_456, 5_000_000, 9_000_000, 1_000_000),
            new ProcessMetrics(
                    2, 1250, 64_000_000, 512_000_000, 1_000_000, 9, 33, 41, 120, 4096, 700, 65_530, 96_000_000),
            List.of(new NodeMetrics.MemoryPool("produce-streams", 1024, 67_108_864, 2)),
            5,
            3,
            1500,
            List.of(new ConsumerLag("billing", "orders", 1500, 62_250), new ConsumerLag("billing", "clicks", 0, 0)),
            4,
            List.of(
                    new OfflineReplicas("damaged", 0, List.of()),
                    new OfflineReplicas("disk-full", 2, List.of(new OfflineReplicas.Partition("orders", 3)))),
            List.of(new NodeMetrics.Certificate("node", 1_777_636_800_000L)),
            2,
            new BackupMetrics(
                    "file:///backup",
                    true,
                    1_769_860_755_000L,
                    4096,
                    900_000,
                    1500,
                    42,
                    3,
                    null,
                    new BackupProgress(
                            1, "", "plain", 1_769_860_755_000L, 45_000, 4096, 0, 1_769_800_000_000L, 0, List.of())),
            List.of(new NodeMetrics.Check("write", true)),
            List.of(new NodeMetrics.ShareRecords("accepted", 7)),
            List.of(
                    new MirrorLag("old", "orders", MirrorStatus.State.CATCHING_UP, 1200L, 7500L),
                    new MirrorLag("old", "users", MirrorStatus.State.STOPPED, null, null)));

    private static final List<Health.Reason> PROBLEMS = List.of(
            Problem.NODE_DOWN.reason("node 2 is unreachable"),
            Problem.NODE_DOWN.reason("node 3 is unreachable"),
            Problem.LINK_DOWN.reason("it reaches node 4 only through node 5"));

    @Test
    void writesEveryReadingWithItsTypeAndMeaning() throws IOException {
        // When
        var text = PrometheusText.of(METRICS, PROBLEMS);
        if ("write".equals(System.getProperty("takhin.references"))) {
            Files.writeString(Path.of("src", "test", "resources", "metrics", "prometheus.txt"), text);
        }

        // Then
        try (var golden = Objects.requireNonNull(getClass().getResourceAsStream("/metrics/prometheus.txt"))) {
            assertEquals(new String(golden.readAllBytes(), StandardCharsets.UTF_8), text);
        }
    }

    @Test
    void writesEachMetricOnce() {
        // When
        var names = PrometheusText.of(METRICS, PROBLEMS)
                .lines()
                .filter(line -> line.startsWith("# TYPE "))
                .map(line -> line.substring("# TYPE ".length(), line.lastIndexOf(' ')))
                .toList();

        // Then
        assertEquals(Arrays.stream(Metric.values()).map(Metric::id).toList(), names);
    }

    @Test
    void escapesWhatClientsNameTheirGroups() {
        // Given
        var text = new Exposition();

        // When
        text.add(Metric.LAG_RECORDS, 2.5, "a\"b\\c\nd", "orders");

        // Then
        assertTrue(text.toString().endsWith("{group=\"a\\\"b\\\\c\\nd\",topic=\"orders\"} 2.5\n"), text::toString);
    }

    @Test
    void followsTheConventionsOfPrometheus() throws IOException, InterruptedException {
        // Given
        assumeTrue(Promtool.isInstalled(), "promtool is not installed: apt-get install prometheus");

        // When
        var problems = Promtool.run(PrometheusText.of(METRICS, PROBLEMS), "check", "metrics");

        // Then
        assertEquals("", problems);
    }
}
