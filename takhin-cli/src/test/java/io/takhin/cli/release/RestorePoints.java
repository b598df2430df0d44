package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.fake.CliNodes;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;

/** A continuous backup, and the records of one topic at some of its restore points. */
final class RestorePoints {

    private static final String TOPIC = "marks";
    private static final Pattern NEWEST = Pattern.compile("\"restorePointMs\": (\\d+)");

    private final MixedCluster cluster;
    private final String url;
    private final Map<Instant, String> valuesAt = new TreeMap<>();
    private String values = "";

    RestorePoints(MixedCluster cluster, Path store) throws IOException {
        this.cluster = cluster;
        this.url = "file://" + Files.createDirectory(store);
    }

    Map<String, String> settings() {
        return Map.of("TAKHIN_BACKUP_URL", url, "TAKHIN_BACKUP_INTERVAL", "2s");
    }

    String url() {
        return url;
    }

    /** Writes a record, and waits for a restore point with everything that is acknowledged by then. */
    void add(int through) {
        var value = valuesAt.size() + ": " + cluster + "\n";
        values += value;
        cluster.run(through, "topic create " + TOPIC + " -p 1 --if-not-exists");
        cluster.run(through, "produce " + TOPIC, value);
        var written = Instant.now();
        var point = new AtomicReference<Instant>();
        cluster.nodes().await("a restore point of " + cluster, () -> {
            point.set(newest(through));
            return point.get().isAfter(written);
        });
        valuesAt.put(point.get(), values);
    }

    private Instant newest(int id) {
        var cli = CliNodes.root(cluster.nodes().data(id));
        cli.run("backup", "status", "-o", "json");
        var found = NEWEST.matcher(cli.out());
        return Instant.ofEpochMilli(found.find() ? Long.parseLong(found.group(1)) : 0);
    }

    /** Verifies all restore points, and restores the topic from each of those that were added. */
    void check() {
        cluster.run(1, "backup verify " + url);
        valuesAt.forEach((time, expected) -> {
            var copy = TOPIC + "-" + time.toEpochMilli();
            cluster.run(1, "backup restore-topic %s %s --as %s --to %s".formatted(url, TOPIC, copy, time));
            assertEquals(expected, cluster.run(1, "consume " + copy + " --to end"));
        });
    }

    /** Restores the newest point into a directory, and starts that as node 1 of another cluster. */
    void restore(ProcessCluster restored, Path data) {
        cluster.run(1, "backup restore %s --id 1 --raft %s --data-dir %s".formatted(url, restored.raft(1), data));
        restored.startRestored(1, data);
    }
}
