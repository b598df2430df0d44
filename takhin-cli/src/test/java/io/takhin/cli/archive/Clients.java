package io.takhin.cli.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Kafka's clients for a node of an archive. Each character of their strings is one byte of a record. */
record Clients(Node node, String user) {

    static final Duration POLL = Duration.ofMillis(100);

    /** The clients of the superuser. */
    Clients(Node node) {
        this(node, "ops");
    }

    static String password(String user) {
        return user + "-test-password";
    }

    /** The settings to connect and log in. */
    Map<String, Object> login() {
        var configs = new HashMap<String, Object>();
        configs.put("bootstrap.servers", node.kafka());
        configs.put("security.protocol", node.isMember() ? "SASL_SSL" : "SASL_PLAINTEXT");
        configs.put("sasl.mechanism", user.equals("ops") ? "SCRAM-SHA-256" : "SCRAM-SHA-512");
        configs.put(
                "sasl.jaas.config",
                "org.apache.kafka.common.security.scram.ScramLoginModule required username=\"%s\" password=\"%s\";"
                        .formatted(user, password(user)));
        if (node.isMember()) {
            configs.put("ssl.truststore.type", "PEM");
            configs.put("ssl.truststore.location", "secrets/ca.pem");
        }
        return configs;
    }

    private Map<String, Object> with(Map<String, ?> more) {
        var configs = login();
        configs.put("serializer.encoding", "ISO-8859-1");
        configs.put("deserializer.encoding", "ISO-8859-1");
        for (var part : List.of("key", "value")) {
            configs.put(part + ".serializer", StringSerializer.class);
            configs.put(part + ".deserializer", StringDeserializer.class);
        }
        configs.put("enable.metrics.push", false);
        configs.putAll(more);
        return configs;
    }

    Admin admin() {
        return Admin.create(with(Map.of()));
    }

    KafkaProducer<String, String> producer(Map<String, ?> more) {
        return new KafkaProducer<>(with(more));
    }

    KafkaConsumer<String, String> consumer(Map<String, ?> more) {
        var configs = with(more);
        configs.putAll(Map.of("enable.auto.commit", false, "auto.offset.reset", "earliest", "fetch.max.wait.ms", 50));
        return new KafkaConsumer<>(configs);
    }

    KafkaShareConsumer<String, String> shareConsumer(String group) {
        return new KafkaShareConsumer<>(
                with(Map.of("group.id", group, "share.acknowledgement.mode", "explicit", "fetch.max.wait.ms", 50)));
    }

    /** All records that these partitions have now, with this {@code isolation.level}. */
    List<ConsumerRecord<String, String>> read(Collection<TopicPartition> partitions, String isolation) {
        var records = new ArrayList<ConsumerRecord<String, String>>();
        try (var consumer = consumer(Map.of("isolation.level", isolation))) {
            consumer.assign(partitions);
            var ends = consumer.endOffsets(partitions);
            long deadline = System.nanoTime() + Nodes.TIMEOUT.toNanos();
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                Nodes.require(System.nanoTime() - deadline < 0, "timed out before the offsets " + ends);
                consumer.poll(POLL).forEach(records::add);
            }
        }
        return records;
    }
}
