package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.group.ConsumerGroupDescribe;
import io.takhin.common.admin.group.ConsumerGroupDescription;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.LongDeserializer;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;
import org.apache.kafka.streams.StreamsBuilder;
import org.apache.kafka.streams.StreamsConfig;
import org.apache.kafka.streams.Topology;
import org.apache.kafka.streams.kstream.Materialized;
import org.apache.kafka.streams.kstream.Produced;
import org.apache.kafka.streams.state.Stores;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Kafka Streams counts words exactly once, with automatically created repartition and changelog topics. */
@Tag("long")
class KafkaStreamsIT {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    private Path directory;

    private ProcessCluster daemon;

    @BeforeEach
    void start() throws Exception {
        daemon = ProcessCluster.startClusterOfOne(
                directory.resolve("data"), Map.of("TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s"));
        try (var admin = Admin.create(client())) {
            admin.createTopics(List.of(new NewTopic("lines", 2, (short) 1), new NewTopic("counts", 1, (short) 1)))
                    .all()
                    .get();
        }
    }

    @AfterEach
    void stop() throws Exception {
        daemon.close();
    }

    private Map<String, Object> client() {
        return Map.of("bootstrap.servers", daemon.kafka(1));
    }

    private static Topology wordCount() {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("lines")
                .flatMapValues(line -> Arrays.asList(line.split(" ", -1)))
                .groupBy((_, word) -> word)
                .count(Materialized.as(Stores.inMemoryKeyValueStore("words")))
                .toStream()
                .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
        return builder.build();
    }

    private Properties application(String protocol) {
        var config = new Properties();
        config.put(StreamsConfig.GROUP_PROTOCOL_CONFIG, protocol);
        config.put(StreamsConfig.APPLICATION_ID_CONFIG, "word-count");
        config.put(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, daemon.kafka(1));
        config.put(StreamsConfig.STATE_DIR_CONFIG, directory.resolve("state").toString());
        config.put(StreamsConfig.PROCESSING_GUARANTEE_CONFIG, StreamsConfig.EXACTLY_ONCE_V2);
        config.put(StreamsConfig.DEFAULT_KEY_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put(StreamsConfig.DEFAULT_VALUE_SERDE_CLASS_CONFIG, Serdes.StringSerde.class);
        config.put("auto.offset.reset", "earliest");

        return config;
    }

    private void produce(String... lines) throws Exception {
        try (var producer = new KafkaProducer<>(client(), new StringSerializer(), new StringSerializer())) {
            for (var line : lines) {
                producer.send(new ProducerRecord<>("lines", line)).get();
            }
        }
    }

    /** The latest count of each word, once the sum reaches this total. */
    private Map<String, Long> counts(long total) {
        var config = new HashMap<>(client());
        config.putAll(Map.of(
                "group.id", "reader-" + total, "auto.offset.reset", "earliest", "isolation.level", "read_committed"));
        var counts = new HashMap<String, Long>();
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new LongDeserializer())) {
            consumer.subscribe(List.of("counts"));
            long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
            while (counts.values().stream().mapToLong(Long::longValue).sum() < total && System.nanoTime() < deadline) {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> counts.put(record.key(), record.value()));
            }
        }
        return counts;
    }

    @ParameterizedTest
    @ValueSource(strings = {"classic", "streams"})
    void countsWordsAlsoOverARestartOfTheApplication(String protocol) throws Exception {
        // Given
        produce("to be or not to be", "that is the question");
        Map<String, Long> first;
        ConsumerGroupDescription described;
        try (var streams = new KafkaStreams(wordCount(), application(protocol))) {
            streams.start();
            first = counts(10);
            try (var client = daemon.client(1)) {
                described = client.call(
                        AdminMethods.GROUP_DESCRIBE, new ConsumerGroupDescribe.Request("word-count"), AWAIT_TIMEOUT);
            }
            // Otherwise the next run gets no partitions before the session has timed out.
            streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP));
        }
        produce("to be");

        // When
        Map<String, Long> second;
        try (var streams = new KafkaStreams(wordCount(), application(protocol))) {
            streams.start();
            second = counts(12);
        }

        // Then: the member reads two partitions of the input and two of the repartition topic
        assertEquals(protocol, described.protocol());
        assertEquals(
                4,
                described.members().getFirst().assigned().stream()
                        .mapToInt(topic -> topic.partitions().size())
                        .sum(),
                described::toString);
        assertEquals(
                Map.of("to", 2L, "be", 2L, "or", 1L, "not", 1L, "that", 1L, "is", 1L, "the", 1L, "question", 1L),
                first);
        assertEquals(
                Map.of("to", 3L, "be", 3L),
                second.entrySet().stream()
                        .filter(count -> count.getValue() > 1)
                        .collect(java.util.stream.Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue)));
    }
}
