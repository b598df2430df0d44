package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.harness.ProcessCluster;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderPartition;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopic;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData.OffsetForLeaderTopicCollection;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochRequest;
import org.apache.kafka.common.requests.OffsetsForLeaderEpochResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;

/** Topics of one partition that Kafka's clients write in steps, and what they must read from them. */
final class WrittenTopics implements AutoCloseable {

    /** In compacted topics, the records of the steps up to this one have the same key. */
    private static final int LAST_OVERWRITE = 2;

    private static final String GROUP = "billing";

    enum Type {
        PLAIN,
        COMPACTED,
        TRANSACTIONAL
    }

    private record Entry(long offset, long timestampMs, int epoch, String key, int valueHash) {
        boolean isAborted() {
            return key.startsWith("aborted");
        }
    }

    private final Type type;
    private final ProcessCluster cluster;
    private final String bootstrap;
    private final Map<TopicPartition, List<Entry>> written = new LinkedHashMap<>();
    private final Map<TopicPartition, OffsetAndMetadata> committed = new HashMap<>();
    private final NavigableMap<Integer, Long> epochEnds = new TreeMap<>();
    private final KafkaProducer<String, String> producer;
    private final Admin admin;
    /** In the future, so that a lookup by time finds records and not the markers between them. */
    private final long startMs = System.currentTimeMillis() + 1_800_000;

    private int step;

    WrittenTopics(Type type, int count, ProcessCluster cluster) throws Exception {
        this.type = type;
        this.cluster = cluster;
        bootstrap = String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3));
        var config = new HashMap<String, Object>(Map.of("bootstrap.servers", bootstrap));
        admin = Admin.create(config);
        IntStream.range(0, count).forEach(n -> written.put(new TopicPartition(type.name() + n, 0), new ArrayList<>()));
        var configs =
                Map.of("segment.bytes", "1048576", "cleanup.policy", type == Type.COMPACTED ? "compact" : "delete");
        admin.createTopics(partitions().stream()
                        .map(id -> new NewTopic(id.topic(), 1, (short) 3).configs(configs))
                        .toList())
                .all()
                .get();
        if (type == Type.TRANSACTIONAL) {
            config.put("transactional.id", "app");
        }
        producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
        if (type == Type.TRANSACTIONAL) {
            producer.initTransactions();
        }
    }

    List<TopicPartition> partitions() {
        return List.copyOf(written.keySet());
    }

    /** Writes a record to each topic. Every third transaction is aborted. */
    void write(int valueBytes, int epoch) throws Exception {
        boolean aborts = type == Type.TRANSACTIONAL && step % 3 == 1;
        var key = (aborts ? "aborted" : "key") + Math.max(step, LAST_OVERWRITE);
        int offsetsPerStep = type == Type.TRANSACTIONAL ? 2 : 1;
        long offset = (long) step * offsetsPerStep;
        if (type == Type.TRANSACTIONAL) {
            producer.beginTransaction();
        }
        var sent = new ArrayList<Future<RecordMetadata>>();
        written.forEach((id, entries) -> {
            var value = id + "/" + step + "-".repeat(valueBytes);
            sent.add(producer.send(new ProducerRecord<>(id.topic(), 0, startMs + step, key, value)));
            if (type != Type.COMPACTED || step >= LAST_OVERWRITE) {
                entries.add(new Entry(offset, startMs + step, epoch, key, value.hashCode()));
            }
            committed.put(id, new OffsetAndMetadata(offset));
        });
        for (var result : sent) {
            assertEquals(offset, result.get().offset());
        }
        if (aborts) {
            producer.abortTransaction();
        } else if (type == Type.TRANSACTIONAL) {
            producer.commitTransaction();
        }
        epochEnds.put(epoch, offset + offsetsPerStep);
        step++;
    }

    /** Commits the offsets of the last step, and waits for its markers. */
    void commit() throws Exception {
        admin.alterConsumerGroupOffsets(GROUP + type, committed).all().get();
        try (var consumer = consumer("read_committed")) {
            cluster.await(
                    "the markers",
                    () -> consumer.endOffsets(partitions()).values().stream().allMatch(end -> end == endOffset()));
        }
    }

    private long endOffset() {
        return epochEnds.lastEntry().getValue();
    }

    private KafkaConsumer<String, String> consumer(String isolation) {
        return new KafkaConsumer<>(
                Map.of(
                        "bootstrap.servers",
                        bootstrap,
                        "isolation.level",
                        isolation,
                        "auto.offset.reset",
                        "none",
                        "default.api.timeout.ms",
                        180_000,
                        "fetch.max.wait.ms",
                        10),
                new StringDeserializer(),
                new StringDeserializer());
    }

    /**
     * Compares all that clients can read with what was written. {@code context} describes a partition for a failure.
     */
    void check(int leader, Function<TopicPartition, String> context) throws Exception {
        checkEpochs(leader, context);
        try (var consumer = consumer("read_committed")) {
            checkTimes(consumer, context);
            checkRecords(consumer, entry -> !entry.isAborted(), context);
        }
        try (var consumer = consumer("read_uncommitted")) {
            checkRecords(consumer, _ -> true, context);
        }
        assertEquals(
                committed,
                admin.listConsumerGroupOffsets(GROUP + type)
                        .partitionsToOffsetAndMetadata()
                        .get());
    }

    private void checkRecords(
            KafkaConsumer<String, String> consumer,
            Predicate<Entry> visible,
            Function<TopicPartition, String> context) {
        consumer.beginningOffsets(partitions()).forEach((id, start) -> assertEquals(0, start, context.apply(id)));
        consumer.endOffsets(partitions()).forEach((id, end) -> assertEquals(endOffset(), end, context.apply(id)));
        consumer.assign(partitions());
        partitions().forEach(id -> consumer.seek(id, 0));
        var read = new HashMap<String, List<Entry>>();
        cluster.await("all records of " + type, () -> {
            for (var record : consumer.poll(Duration.ofMillis(100))) {
                read.computeIfAbsent(record.topic(), _ -> new ArrayList<>())
                        .add(new Entry(
                                record.offset(),
                                record.timestamp(),
                                record.leaderEpoch().orElseThrow(),
                                record.key(),
                                record.value().hashCode()));
            }
            return partitions().stream().allMatch(id -> consumer.position(id) >= endOffset());
        });
        written.forEach((id, entries) ->
                assertEquals(entries.stream().filter(visible).toList(), read.get(id.topic()), context.apply(id)));
    }

    private void checkTimes(KafkaConsumer<String, String> consumer, Function<TopicPartition, String> context) {
        for (var entry : written.get(partitions().getFirst())) {
            consumer.offsetsForTimes(partitions().stream().collect(Collectors.toMap(id -> id, _ -> entry.timestampMs)))
                    .forEach((id, found) ->
                            assertEquals(entry.offset, found == null ? -1 : found.offset(), context.apply(id)));
        }
    }

    private void checkEpochs(int leader, Function<TopicPartition, String> context) {
        epochEnds.forEach((epoch, end) -> cluster.await("the ends of epoch " + epoch, () -> {
            int answered = 0;
            OffsetsForLeaderEpochResponse ends;
            try {
                ends = endsOf(epoch, leader);
            } catch (UncheckedIOException closed) {
                // A node closes its connections during a long election.
                return false;
            }
            for (var topic : ends.data().topics()) {
                var found = topic.partitions().getFirst();
                if (found.errorCode() == 0) {
                    assertEquals(end, found.endOffset(), context.apply(new TopicPartition(topic.topic(), 0)));
                    answered++;
                }
            }
            return answered == written.size();
        }));
    }

    /** Kafka's consumer sends this request only by itself. */
    private OffsetsForLeaderEpochResponse endsOf(int epoch, int node) {
        var topics = new OffsetForLeaderTopicCollection();
        partitions()
                .forEach(id -> topics.add(new OffsetForLeaderTopic()
                        .setTopic(id.topic())
                        .setPartitions(List.of(new OffsetForLeaderPartition().setLeaderEpoch(epoch)))));
        var request = OffsetsForLeaderEpochRequest.Builder.forConsumer(topics).build();
        var header = new RequestHeader(request.apiKey(), request.version(), "test", 1);
        var bytes = request.serializeWithHeader(header);
        try (var socket = new Socket(Utils.getHost(cluster.kafka(node)), Utils.getPort(cluster.kafka(node)))) {
            socket.setSoTimeout((int) ProcessCluster.AWAIT_TIMEOUT.toMillis());
            socket.getOutputStream()
                    .write(ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                            .putInt(bytes.remaining())
                            .put(bytes)
                            .array());
            var in = new DataInputStream(socket.getInputStream());
            return (OffsetsForLeaderEpochResponse)
                    AbstractResponse.parseResponse(ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        admin.close(Duration.ZERO);
    }
}
