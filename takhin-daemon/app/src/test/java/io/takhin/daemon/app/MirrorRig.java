package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.mirror.MirrorAlter;
import io.takhin.common.admin.mirror.MirrorCreate;
import io.takhin.common.admin.mirror.MirrorDelete;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorPromote;
import io.takhin.common.admin.mirror.MirrorReply;
import io.takhin.common.admin.mirror.MirrorSettings;
import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.admin.mirror.MirrorStatus.State;
import io.takhin.common.admin.mirror.MirrorSync;
import io.takhin.common.admin.mirror.MirrorVerify;
import io.takhin.daemon.harness.ProcessCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** A cluster with the mirror {@link #NAME}, and Kafka clients for both sides. */
final class MirrorRig {

    static final String NAME = "old";

    private final ProcessCluster target;
    private final String name;
    private int node = 1;

    MirrorRig(ProcessCluster target) {
        this(target, NAME);
    }

    MirrorRig(ProcessCluster target, String name) {
        this.name = name;
        this.target = target;
    }

    /** Sends further requests to another node. */
    void use(int id) {
        node = id;
    }

    <Q extends Record, R extends Record> R call(AdminMethod<Q, R> method, Q request) {
        return target.call(node, method, request);
    }

    MirrorReply create(MirrorSource source, String topics) {
        return call(
                MirrorMethods.CREATE,
                new MirrorCreate.Request(
                        name, source, new MirrorSettings(topics, ".*", 0, false, false, false), false));
    }

    static MirrorSource plain(String servers) {
        return new MirrorSource(List.of(servers.split(",", -1)), null, null);
    }

    MirrorStatus.Mirror status() {
        return call(MirrorMethods.STATUS, new MirrorStatus.Request(name))
                .mirrors()
                .getFirst();
    }

    /** Waits until a topic has a state, and returns its status. */
    MirrorStatus.Topic await(String topic, State state) {
        var last = new AtomicReference<MirrorStatus.Mirror>();
        try {
            target.await(topic + " is " + state, () -> {
                last.set(status());
                return last.get().topics().stream()
                        .anyMatch(each ->
                                each.name().equals(topic) && (each.state() == state || each.state() == State.STOPPED));
            });
        } catch (AssertionError e) {
            throw new AssertionError(String.valueOf(last.get()), e);
        }
        var found = last.get().topics().stream()
                .filter(each -> each.name().equals(topic))
                .findAny()
                .orElseThrow();
        assertEquals(state, found.state(), found.toString());
        return found;
    }

    /** Waits until a topic ends here where it ends at the source. */
    void awaitCopy(String source, String topic) {
        await(topic, State.CURRENT);
        try (var there = consumer(source, Map.of());
                var here = consumer(target.kafka(node), Map.of())) {
            var partitions = partitions(there, topic);
            target.await("the copy of " + topic, () -> {
                await(topic, State.CURRENT);
                return partitions(here, topic).size() == partitions.size()
                        && there.endOffsets(partitions).equals(here.endOffsets(partitions));
            });
        }
    }

    void pause(boolean paused) {
        call(MirrorMethods.ALTER, MirrorAlter.Request.pausing(name, paused, false));
    }

    void followDeletions(boolean follow) {
        call(
                MirrorMethods.ALTER,
                new MirrorAlter.Request(name, null, null, null, null, null, null, null, follow, false));
    }

    void deleteWithTopics() {
        call(MirrorMethods.DELETE, new MirrorDelete.Request(name, true, false));
    }

    MirrorSync.Reply sync() {
        return call(MirrorMethods.SYNC, new MirrorSync.Request(name));
    }

    MirrorPromote.Reply promote(boolean force, String... topics) {
        return call(MirrorMethods.PROMOTE, new MirrorPromote.Request(name, List.of(topics), force, false));
    }

    MirrorVerify.Reply verify(String topic, int partition) {
        MirrorVerify.Reply reply = null;
        do {
            reply = call(
                    MirrorMethods.VERIFY,
                    new MirrorVerify.Request(name, topic, partition, reply == null ? null : reply.cursor()));
        } while (reply.cursor() != null);
        return reply;
    }

    static Admin admin(String servers) {
        return Admin.create(Map.of("bootstrap.servers", servers));
    }

    static void createTopic(Admin admin, String name, int partitions, Map<String, String> configs) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, Optional.of(partitions), Optional.empty()).configs(configs)))
                .all()
                .get();
    }

    static KafkaProducer<String, String> producer(String servers, Map<String, Object> more) {
        var configs = new HashMap<>(more);
        configs.put("bootstrap.servers", servers);
        return new KafkaProducer<>(configs, new StringSerializer(), new StringSerializer());
    }

    static KafkaConsumer<String, String> consumer(String servers, Map<String, Object> more) {
        var configs = new HashMap<String, Object>(Map.of(
                "bootstrap.servers",
                servers,
                "auto.offset.reset",
                "earliest",
                "enable.auto.commit",
                false,
                "allow.auto.create.topics",
                false,
                // Closing a consumer waits for its pending fetch.
                "fetch.max.wait.ms",
                50));
        configs.putAll(more);
        return new KafkaConsumer<>(configs, new StringDeserializer(), new StringDeserializer());
    }

    static List<TopicPartition> partitions(KafkaConsumer<?, ?> consumer, String topic) {
        return consumer.partitionsFor(topic).stream()
                .map(info -> new TopicPartition(topic, info.partition()))
                .toList();
    }

    /** Sends records with their number as key and value to partition 0. */
    static void send(KafkaProducer<String, String> producer, String topic, int from, int to) throws Exception {
        var sent = IntStream.range(from, to)
                .mapToObj(n -> producer.send(new ProducerRecord<>(topic, 0, "" + n, "" + n)))
                .toList();
        producer.flush();
        for (var each : sent) {
            each.get();
        }
    }

    /** All records of a topic that a consumer with {@code read_committed} gets, sorted by partition and offset. */
    static List<ConsumerRecord<String, String>> committed(String servers, String topic) {
        try (var consumer = consumer(servers, Map.of("isolation.level", "read_committed"))) {
            var ends = consumer.endOffsets(partitions(consumer, topic));
            consumer.assign(ends.keySet());
            var all = new ArrayList<ConsumerRecord<String, String>>();
            long deadline = System.nanoTime() + ProcessCluster.AWAIT_TIMEOUT.toNanos();
            while (ends.entrySet().stream().anyMatch(end -> consumer.position(end.getKey()) < end.getValue())) {
                assertTrue(System.nanoTime() - deadline < 0, "timed out reading " + topic);
                consumer.poll(Duration.ofMillis(100)).forEach(all::add);
            }
            all.sort(Comparator.<ConsumerRecord<?, ?>>comparingInt(ConsumerRecord::partition)
                    .thenComparingLong(ConsumerRecord::offset));
            return all;
        }
    }

    /** The same as text. */
    static List<String> lines(String servers, String topic) {
        return committed(servers, topic).stream()
                .map(record -> record.partition() + "@" + record.offset() + " " + record.timestamp() + " "
                        + record.key() + "=" + record.value() + " "
                        + List.of(record.headers().toArray()))
                .toList();
    }
}
