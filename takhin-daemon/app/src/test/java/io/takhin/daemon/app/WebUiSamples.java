package io.takhin.daemon.app;

import io.takhin.daemon.harness.ProcessCluster;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * What the web UI has to show: topics, records, a consumer group with a member, and an open transaction. All that
 * clients can name has HTML in it, or is a word with a meaning in JavaScript. Everything stays as it is until the end.
 */
final class WebUiSamples implements AutoCloseable {

    static final String TOPIC = "orders";
    static final String ODD_TOPIC = "constructor";
    static final String LONG_TOPIC = "x".repeat(249);
    static final int PARTITIONS = 3;
    static final int RECORDS = 30;
    static final int READ = 4;

    /** Runs if it gets into a document as HTML, in an element or in an attribute. */
    static final String HTML = "\"'><img src=x onerror=alert(1)><script>alert(2)</script>";

    static final String GROUP = "billing " + HTML;

    private final Map<String, Object> address;
    private final KafkaConsumer<byte[], byte[]> member;
    private final KafkaProducer<String, String> transaction;

    WebUiSamples(String kafka) throws Exception {
        address = Map.of("bootstrap.servers", kafka);
        try (var admin = Admin.create(address)) {
            admin.createTopics(List.of(
                            new NewTopic(TOPIC, PARTITIONS, (short) 3),
                            new NewTopic(ODD_TOPIC, 1, (short) 3),
                            new NewTopic(LONG_TOPIC, 1, (short) 3)))
                    .all()
                    .get(60, TimeUnit.SECONDS);
        }
        transaction = new KafkaProducer<>(
                with("transactional.id", HTML, "transaction.timeout.ms", 900_000),
                new StringSerializer(),
                new StringSerializer());
        transaction.initTransactions();
        produce();
        transaction.beginTransaction();
        transaction.send(new ProducerRecord<>(ODD_TOPIC, HTML, HTML)).get(60, TimeUnit.SECONDS);
        member = new KafkaConsumer<>(
                with(
                        "group.id",
                        GROUP,
                        "client.id",
                        HTML,
                        "enable.auto.commit",
                        false,
                        "max.poll.interval.ms",
                        3_600_000,
                        "session.timeout.ms",
                        1_800_000),
                new ByteArrayDeserializer(),
                new ByteArrayDeserializer());
        read();
    }

    private Map<String, Object> with(Object... config) {
        var all = new HashMap<>(address);
        for (int i = 0; i < config.length; i += 2) {
            all.put((String) config[i], config[i + 1]);
        }
        return all;
    }

    /** JSON in partition 0, HTML in 1, and bytes that are no text in 2. */
    private void produce() throws Exception {
        transaction.beginTransaction();
        var sent = new ArrayList<Future<?>>();
        for (int i = 0; i < RECORDS; i++) {
            var value = "{\"order\":%d,\"note\":\"%s\"}".formatted(i, HTML.replace("\"", "\\\""));
            var json = new ProducerRecord<>(TOPIC, 0, "order-" + i, value);
            json.headers().add(HTML, HTML.getBytes(StandardCharsets.UTF_8));
            sent.add(transaction.send(json));
            sent.add(transaction.send(new ProducerRecord<>(TOPIC, 1, HTML, HTML + i)));
            sent.add(transaction.send(new ProducerRecord<>(TOPIC, 2, null, "\u0000\u0001\u001b[31m" + i)));
        }
        transaction.commitTransaction();
        for (var each : sent) {
            each.get(60, TimeUnit.SECONDS);
        }
    }

    /** Joins the consumer group and commits {@link #READ} records of partition 0. */
    private void read() {
        member.subscribe(List.of(TOPIC));
        long deadline = System.nanoTime() + ProcessCluster.AWAIT_TIMEOUT.toNanos();
        while (member.assignment().isEmpty() && System.nanoTime() - deadline < 0) {
            member.poll(Duration.ofMillis(100));
        }
        member.commitSync(Map.of(new TopicPartition(TOPIC, 0), new OffsetAndMetadata(READ)));
    }

    @Override
    public void close() {
        member.close(CloseOptions.timeout(Duration.ZERO));
        transaction.close(Duration.ZERO);
    }
}
