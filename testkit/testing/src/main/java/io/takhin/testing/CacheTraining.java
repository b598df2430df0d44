package io.takhin.testing;

import io.takhin.junit.process.LocalNodes;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The run that a {@link StartCache} records: a node replicates to a peer and serves a transaction, a consumer group and
 * admin requests. Most tests need the classes for these, and loading them costs as much as the start itself.
 */
final class CacheTraining {

    private static final String TOPIC = "training";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final Map<String, String> SETTINGS = Map.of(
            "TAKHIN_RAFT_DATA_GROUPS", "1",
            "TAKHIN_TOPICS_AUTO_CREATE", "true",
            "TAKHIN_GROUPS_INITIAL_REBALANCE_DELAY", "0s");

    private CacheTraining() {}

    /** Runs two commands that take the flags of {@code takhin serve}, and stops the recorded one by SIGTERM. */
    static void run(List<String> recorded, List<String> peer, Path directory) throws IOException {
        try (var nodes = new LocalNodes()) {
            var log = directory.resolve("log");
            var flags = new String[] {"--initial-voters", LocalNodes.voters(IntStream.of(1, 2), nodes::raft)};
            var node = nodes.start(1, directory.resolve("1"), recorded, SETTINGS, Redirect.PIPE, log, flags);
            var other = nodes.start(2, directory.resolve("2"), peer, SETTINGS, Redirect.PIPE, log, flags);
            JavaProcess.readyLine(node, log);
            JavaProcess.readyLine(other, log);
            produce(nodes.kafka(1));
            consume(nodes.kafka(1));
            for (var method : List.of("health", "node.list", "leader.show", "topic.list", "cluster.info")) {
                URI.create("http://" + nodes.admin(1) + "/v1/" + method)
                        .toURL()
                        .openStream()
                        .close();
            }
            node.destroy();
            node.onExit().orTimeout(5, TimeUnit.MINUTES).join();
        }
    }

    private static void produce(String bootstrap) {
        var settings = Map.<String, Object>of("bootstrap.servers", bootstrap, "transactional.id", TOPIC);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            producer.initTransactions();
            producer.beginTransaction();
            var _ = producer.send(new ProducerRecord<>(TOPIC, "key", "value"));
            producer.commitTransaction();
        }
    }

    private static void consume(String bootstrap) {
        var settings = Map.<String, Object>of(
                "bootstrap.servers", bootstrap, "group.id", TOPIC, "auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.subscribe(List.of(TOPIC));
            consumer.poll(TIMEOUT);
            consumer.commitSync(TIMEOUT);
        }
    }
}
