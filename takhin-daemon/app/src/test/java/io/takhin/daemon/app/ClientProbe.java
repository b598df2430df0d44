package io.takhin.daemon.app;

import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.internals.AppInfoParser;

/**
 * The tests of {@link CompatibilityIT} as a program that runs with any release of Kafka's Java client: {@code BOOTSTRAP
 * TOPIC [pause]}. Uses only the API of release 2.8, and prints a line per feature. With {@code pause}, it only tests
 * transactions, and pauses in the first one until a line arrives.
 */
public final class ClientProbe {

    private static final Duration AWAIT_TIMEOUT = Duration.ofSeconds(60);

    private final String bootstrap;
    private final String topic;

    private ClientProbe(String bootstrap, String topic) {
        this.bootstrap = bootstrap;
        this.topic = topic;
    }

    public static void main(String[] args) {
        var probe = new ClientProbe(args[0], args[1]);
        probe.tell("admin", probe::admin);
        if (args.length > 2) {
            probe.tell("transactions over a leader kill", () -> probe.transactions(ClientProbe::pause));
            Runtime.getRuntime().halt(0);
        }
        probe.tell("codecs", probe::codecs);
        probe.tell("consumer groups", () -> probe.groups("classic"));
        if (Integer.parseInt(AppInfoParser.getVersion().split("\\.", -1)[0]) >= 4) {
            probe.tell("consumer groups (KIP-848)", () -> probe.groups("consumer"));
        }
        probe.tell("transactions", () -> probe.transactions(() -> {}));
        Runtime.getRuntime().halt(0);
    }

    @FunctionalInterface
    private interface Feature {
        void run() throws Exception;
    }

    private void tell(String name, Feature feature) {
        try {
            feature.run();
            System.out.println(name + ": ok");
        } catch (Exception | AssertionError e) {
            System.out.println(name + ": failed: " + e);
        }
    }

    private static void check(Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new AssertionError("expected " + expected + ", found " + found);
        }
    }

    private Map<String, Object> config(Map<String, Object> more) {
        var all = new HashMap<>(more);
        all.put("bootstrap.servers", bootstrap);
        return all;
    }

    private KafkaProducer<String, String> producer(Map<String, Object> more) {
        return new KafkaProducer<>(config(more), new StringSerializer(), new StringSerializer());
    }

    private KafkaConsumer<String, String> consumer(Map<String, Object> more) {
        var config = config(more);
        config.put("auto.offset.reset", "earliest");
        config.put("enable.auto.commit", "false");
        config.put("isolation.level", "read_committed");
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private static List<String> read(KafkaConsumer<String, String> consumer, int count) {
        var values = new ArrayList<String>();
        long deadline = System.nanoTime() + AWAIT_TIMEOUT.toNanos();
        while (values.size() < count && System.nanoTime() < deadline) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
        }
        return values;
    }

    private void admin() throws Exception {
        try (var admin = Admin.create(config(Map.of()))) {
            admin.createTopics(List.of(new NewTopic(topic, 1, (short) -1), new NewTopic(topic + "-out", 3, (short) -1)))
                    .all()
                    .get();
            check(true, admin.listTopics().names().get().contains(topic));
        }
    }

    private void codecs() throws Exception {
        var codecs = List.of("none", "gzip", "snappy", "lz4", "zstd");
        for (var codec : codecs) {
            try (var producer = producer(Map.of("compression.type", codec, "acks", "all"))) {
                producer.send(new ProducerRecord<>(topic, 0, "k", codec)).get();
            }
        }
        try (var consumer = consumer(Map.of())) {
            consumer.assign(List.of(new TopicPartition(topic, 0)));
            consumer.seekToBeginning(consumer.assignment());
            check(codecs, read(consumer, codecs.size()));
        }
    }

    private void groups(String protocol) {
        Map<String, Object> config = new HashMap<>(Map.of("group.id", topic + "-" + protocol));
        if (protocol.equals("consumer")) {
            config.put("group.protocol", protocol);
        }
        var partition = new TopicPartition(topic, 0);
        try (var consumer = consumer(config)) {
            consumer.subscribe(List.of(topic));
            check(5, read(consumer, 5).size());
            consumer.commitSync();
        }
        try (var consumer = consumer(config)) {
            check(5L, consumer.committed(Set.of(partition)).get(partition).offset());
        }
    }

    private static void pause() throws IOException {
        System.out.println("paused");
        if (System.in.read() < 0) {
            throw new EOFException("nobody continues");
        }
    }

    /** Three transactions with offsets, one of them aborted; {@code pause} runs in the first. */
    @SuppressWarnings("removal") // the oldest clients have no other constructor
    private void transactions(Feature pause) throws Exception {
        var in = new TopicPartition(topic, 0);
        var group = topic + "-transactions";
        try (var producer = producer(Map.of("transactional.id", topic, "transaction.timeout.ms", 300_000))) {
            producer.initTransactions();
            for (int i = 1; i <= 3; i++) {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    var _ = producer.send(new ProducerRecord<>(topic + "-out", partition, "k", "v" + i));
                }
                if (i == 1) {
                    producer.flush();
                    pause.run();
                }
                producer.sendOffsetsToTransaction(
                        Map.of(in, new OffsetAndMetadata(i)), new ConsumerGroupMetadata(group));
                if (i == 2) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }
        }
        try (var consumer = consumer(Map.of("group.id", group))) {
            consumer.assign(IntStream.range(0, 3)
                    .mapToObj(partition -> new TopicPartition(topic + "-out", partition))
                    .toList());
            consumer.seekToBeginning(consumer.assignment());
            check(
                    List.of("v1", "v1", "v1", "v3", "v3", "v3"),
                    read(consumer, 6).stream().sorted().toList());
            check(3L, consumer.committed(Set.of(in)).get(in).offset());
        }
    }
}
