package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.Tally;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two instances of a Streams application with {@code group.protocol=streams} count records exactly once, through a
 * repartition topic and a state store, while leaders are killed. {@code -Dtakhin.seed} and {@code -Dtakhin.faults}
 * choose other kills, and more.
 */
@Tag("soak")
class StreamsGroupsIT {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int KILLS = Integer.getInteger("takhin.faults", 3);
    private static final int PARTITIONS = 3;
    private static final int KEYS = 7;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void countsEachRecordOnceWhileLeadersAreKilled() throws Exception {
        System.out.println("seed " + SEED);
        try (var cluster = ProcessCluster.startWithLinks(directory, 3)) {
            // Given
            cluster.createTopic("in", PARTITIONS, 3, Map.of());
            cluster.createTopic("counts", PARTITIONS, 3, Map.of());
            try (var counts = new FollowingReader("counts", PARTITIONS, cluster.bootstrap(), true);
                    var first = application(cluster, "first");
                    var second = application(cluster, "second")) {
                var feeder = new NumberedProducer(
                        "feeder",
                        "in",
                        PARTITIONS,
                        cluster.bootstrap(),
                        Map.of(),
                        new NumberedProducer.Load(10_000_000, 0, (_, _) -> {}));
                first.start();
                second.start();
                awaitProgress(counts, "at the start");

                // When
                var faults = new Faults(cluster, "in", SEED);
                for (int i = 0; i < KILLS; i++) {
                    awaitProgress(counts, "after " + faults.killLeader());
                }
                feeder.close();
                cluster.await(
                        "all records are counted",
                        () -> read(counts).size() >= feeder.sent().size());

                // Then: each key's count goes up one by one, to the number of its records
                assertEquals(List.of(), List.copyOf(feeder.failures()));
                assertEquals(List.of(), List.copyOf(counts.problems()));
                var sent = feeder.sent().stream()
                        .collect(Collectors.groupingBy(StreamsGroupsIT::key, Collectors.counting()));
                var results = read(counts);
                sent.forEach((key, total) -> assertEquals(
                        LongStream.rangeClosed(1, total)
                                .mapToObj(count -> key + "=" + count)
                                .toList(),
                        results.stream()
                                .filter(result -> result.startsWith(key + "="))
                                .toList()));
                Tally.print(KILLS, results.size());
            }
        }
    }

    private static String key(String value) {
        return "k" + Math.floorMod(value.hashCode(), KEYS);
    }

    private KafkaStreams application(ProcessCluster cluster, String instance) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((_, value) -> key(value))
                .count(Materialized.as(Stores.inMemoryKeyValueStore("counts")))
                .toStream()
                .mapValues((key, count) -> key + "=" + count)
                .to("counts", Produced.with(Serdes.String(), Serdes.String()));
        var config = new Properties();
        config.put(StreamsConfig.APPLICATION_ID_CONFIG, "counter");
        config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, "streams");
        config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, cluster.bootstrap());
        config.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve(instance).toString());
        config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        // Without a cache, every count is written.
        config.put(StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, 0);
        config.put(StreamsConfig.COMMIT_INTERVAL_MS_CONFIG, 500);
        return new KafkaStreams(builder.build(), config);
    }

    private static List<String> read(FollowingReader reader) {
        return reader.values().stream()
                .flatMap(values -> List.copyOf(values).stream())
                .toList();
    }

    private static void awaitProgress(FollowingReader counts, String when) {
        int before = read(counts).size();
        Polling.FAST.await("a count " + when, () -> read(counts).size() > before);
    }
}
