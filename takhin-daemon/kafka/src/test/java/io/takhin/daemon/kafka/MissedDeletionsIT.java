package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The coordinators keep nothing of a topic that was deleted while they had not loaded its groups. */
class MissedDeletionsIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @ParameterizedTest
    @EnumSource
    void theNextLoadDeletesOnlyTheStateOfDeletedTopics(KafkaTestNode.Kind kind, @TempDir Path data) throws Exception {
        // Given
        var ids = new HashMap<String, Uuid>();
        try (var node = KafkaTestNode.start(data, kind)) {
            ids.put("earlier", consumedTopic(node, "kept"));
            delete(node, "kept");
            for (var name : List.of("deleted", "replaced", "kept")) {
                ids.put(name, consumedTopic(node, name));
            }
            awaitStateOf(Set.of("kept", "deleted", "replaced"), node, ids);
            node.coordinators().close();
            delete(node, "deleted");
            delete(node, "replaced");
            create(node, "replaced");
        }

        // When
        try (var node = KafkaTestNode.start(data, kind)) {

            // Then
            awaitStateOf(Set.of("kept"), node, ids);
            assertEquals(
                    Outcome.done(offsets("kept")),
                    node.groupAdmin().offsets("readers", TIMEOUT).get());
        }
    }

    private static Uuid consumedTopic(KafkaTestNode node, String name) {
        create(node, name);
        done(node.groupAdmin().commit("readers", offsets(name), TIMEOUT));
        // The coordinators learn of a new topic in the background.
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!(node.groupAdmin()
                        .alterShareOffsets("workers", offsets(name), TIMEOUT)
                        .join()
                instanceof Outcome.Done)) {
            assertTrue(System.nanoTime() - deadline < 0, "timed out waiting for the share group");
        }
        return TopicIds.uuid(node.backend().metadata().topic(name).orElseThrow().id());
    }

    private static List<Committed> offsets(String topic) {
        return List.of(new Committed(new NamedPartition(topic, 0), 0));
    }

    private static void create(KafkaTestNode node, String name) {
        done(node.backend().createTopic(new NewTopic(name, 1, 1, Map.of()), ChangeOptions.DEFAULT));
    }

    private static void delete(KafkaTestNode node, String name) {
        done(node.backend().delete(name, ChangeOptions.DEFAULT));
    }

    private static void done(CompletableFuture<?> outcome) {
        assertInstanceOf(
                Outcome.Done.class, outcome.join(), () -> outcome.join().toString());
    }

    /** Reads the logs of the coordinators, because their answers omit deleted topics anyway. */
    private static void awaitStateOf(Set<String> expected, KafkaTestNode node, Map<String, Uuid> ids) {
        var hex = HexFormat.of();
        Map<String, Object> configs =
                Map.of("bootstrap.servers", node.bootstrap(), "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50);
        for (var log : List.of(TopicNames.CONSUMER_OFFSETS, TopicNames.SHARE_GROUP_STATE)) {
            try (var consumer =
                    new KafkaConsumer<>(configs, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                consumer.assign(consumer.partitionsFor(log).stream()
                        .map(each -> new TopicPartition(log, each.partition()))
                        .toList());
                var ends = consumer.endOffsets(consumer.assignment());
                var live = new HashMap<String, String>();
                long deadline = System.nanoTime() + TIMEOUT.toNanos();
                while (System.nanoTime() - deadline < 0
                        && !(named(live.toString(), ids).equals(expected)
                                && ends.keySet().stream()
                                        .allMatch(each -> consumer.position(each) >= ends.get(each)))) {
                    consumer.poll(Duration.ofMillis(100))
                            .forEach(record -> live.compute(
                                    hex.formatHex(record.key()),
                                    (_, _) -> record.value() == null ? null : hex.formatHex(record.value())));
                }
                assertEquals(expected, named(live.toString(), ids), log);
            }
        }
    }

    private static Set<String> named(String hex, Map<String, Uuid> ids) {
        return ids.keySet().stream()
                .filter(name ->
                        hex.contains(HexFormat.of().toHexDigits(ids.get(name).getLeastSignificantBits())))
                .collect(Collectors.toSet());
    }
}
