package io.takhin.daemon.storage;

import static io.takhin.daemon.storage.TestStore.append;
import static io.takhin.daemon.storage.TestStore.keyed;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.Isolation;
import io.takhin.daemon.port.log.PartitionLog;
import io.takhin.daemon.port.log.ReadRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** Measures the cost of many segments; {@code -Dtakhin.segments} is their number. */
public final class ManySegmentsMeasurement {

    private static final int PARTITIONS = 100;
    private static final int READS = 2000;

    private ManySegmentsMeasurement() {}

    /** The argument is a directory for the data. */
    public static void main(String[] args) throws Exception {
        int segments = Integer.getInteger("takhin.segments", 25_000) / PARTITIONS;
        try (var store = new TestStore(Path.of(args[0], "logs"))) {
            var topic = store.create("t", PARTITIONS, Map.of("internal.segment.bytes", "80"));
            var logs = logs(store, topic);

            long startNs = System.nanoTime();
            for (int n = 0; n < segments; n++) {
                for (var log : logs) {
                    append(log, keyed(store.time.milliseconds() + n, "k", "v"));
                }
                if (n % 50 == 49) {
                    release(store, logs);
                }
            }
            report("appends, each with a new segment", startNs, segments * PARTITIONS);
            release(store, logs);
            report("in use");
            readAtRandom("reads of segments at rest", logs, segments);
            readAtRandom("reads of the same segments", logs, segments);
            report("in use after the reads");

            startNs = System.nanoTime();
            store.restart();
            report("restart", startNs, segments * PARTITIONS);
            report("in use after the restart");
        }
    }

    private static List<PartitionLog> logs(TestStore store, TopicState topic) {
        var logs = new ArrayList<PartitionLog>();
        topic.partitions().forEach(id -> logs.add(store.store().log(id).orElseThrow()));
        return logs;
    }

    private static void release(TestStore store, List<PartitionLog> logs) throws IOException {
        store.store().flush(logs.stream().map(PartitionLog::id).toList());
        long startNs = System.nanoTime();
        store.restAll();
        report("rest", startNs, logs.size());
    }

    private static void readAtRandom(String what, List<PartitionLog> logs, int segments) throws IOException {
        var random = new Random(7);
        long startNs = System.nanoTime();
        for (int n = 0; n < READS; n++) {
            var log = logs.get(random.nextInt(logs.size()));
            log.read(new ReadRequest(random.nextInt(segments), 100, true, Isolation.READ_UNCOMMITTED));
        }
        report(what, startNs, READS);
    }

    private static void report(String what, long startNs, int count) {
        long us = (System.nanoTime() - startNs) / 1000;
        System.out.printf("%s: %d us in all, %.1f us each%n", what, us, (double) us / count);
    }

    private static void report(String what) throws IOException {
        System.gc();
        var runtime = Runtime.getRuntime();
        try (var descriptors = Files.list(Path.of("/proc/self/fd"))) {
            System.out.printf(
                    "%s: %d MiB of heap, %d descriptors%n",
                    what, (runtime.totalMemory() - runtime.freeMemory()) >> 20, descriptors.count());
        }
    }
}
