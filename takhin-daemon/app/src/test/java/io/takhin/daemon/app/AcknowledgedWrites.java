package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Numbered writes to a cluster. Each is a topic for the metadata group and ten records for a data group. */
record AcknowledgedWrites(EmbeddedCluster cluster) {

    static final String TOPIC = topic(0);

    private static final int RECORDS = 10;

    private static String topic(int number) {
        return "topic-" + number;
    }

    /** Returns when the write is acknowledged. The first one must have the number 0. */
    void write(int number) throws Exception {
        cluster.call(
                cluster.running().getLast(),
                AdminMethods.TOPIC_CREATE,
                new TopicCreate.Request(
                        topic(number),
                        1,
                        Math.min(
                                3,
                                Math.max(cluster.ids().length, cluster.running().size())),
                        Map.of(),
                        false,
                        false));
        produce(values(number).toList());
    }

    void produce(List<String> values) throws Exception {
        try (var producer = new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
            for (var value : values) {
                producer.send(new ProducerRecord<>(TOPIC, 0, null, value)).get();
            }
        }
    }

    /** Waits until the running nodes have stored that all entries of an idle cluster of three are committed. */
    void awaitCommitted() {
        for (var group : List.of("metadata", "data-0")) {
            cluster.await(
                    "the commit of " + group,
                    () -> cluster.running().stream()
                                    .map(id -> mark(id, group))
                                    .flatMap(mark -> Stream.of(mark.synced(), mark.committed()))
                                    .distinct()
                                    .count()
                            == 1);
        }
    }

    /** The last entry of a Raft group that a node has stored as committed. */
    LogPosition committed(int id, String group) {
        return mark(id, group).committed();
    }

    private LogMark mark(int id, String group) {
        try {
            var log = cluster.raftLog(id, group);
            return LogMark.read(log, RaftMeta.read(log).logId());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Checks that the cluster has exactly these writes, in all replicas. */
    void assertPresent(int... numbers) {
        for (int id : cluster.running()) {
            assertEquals(
                    IntStream.of(numbers).mapToObj(AcknowledgedWrites::topic).toList(),
                    cluster.call(id, AdminMethods.TOPIC_LIST, new TopicList.Request(false)).topics().stream()
                            .map(TopicSummary::name)
                            .toList());
        }
        assertRecords(numbers);
    }

    /** The same without the topics. */
    void assertRecords(int... numbers) {
        assertEquals(
                IntStream.of(numbers)
                        .boxed()
                        .flatMap(AcknowledgedWrites::values)
                        .toList(),
                read());
        var verified =
                cluster.call(cluster.running().getFirst(), AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request());
        assertTrue(verified.identical(), verified::toString);
    }

    private List<String> read() {
        var partition = new TopicPartition(TOPIC, 0);
        var values = new ArrayList<String>();
        try (var consumer = new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(List.of(partition));
            consumer.seek(partition, 0);
            long end = consumer.endOffsets(List.of(partition)).get(partition);
            cluster.await("all records", () -> {
                consumer.poll(Duration.ofMillis(200)).forEach(record -> values.add(record.value()));
                return consumer.position(partition) >= end;
            });
        }
        return values;
    }

    private static Stream<String> values(int number) {
        return IntStream.range(0, RECORDS).mapToObj(record -> number + "." + record);
    }

    private Map<String, Object> settings() {
        return Map.of("bootstrap.servers", cluster.bootstrap(), "fetch.max.wait.ms", 20);
    }
}
