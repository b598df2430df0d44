import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The client of partitions.sh and logs.sh: {@code ManyPartitions BOOTSTRAP create|fill|write|read|gap PARTITIONS [PID...]}, in topics of at most 100
 * partitions. {@code fill} writes one record to each partition. {@code write} writes to up to 500 partitions, one after
 * the other, and prints the 50th and 99th percentile of the time that this takes, in ms; {@code read} fetches from as many others.
 * {@code gap} kills the leader of a partition,
 * given the processes of nodes 1 to 3, and prints the seconds until the next record is acknowledged.
 */
public final class ManyPartitions {

    private static final int TOPICS_AT_ONCE = 20;

    public static void main(String[] args) throws Exception {
        Map<String, Object> config = Map.of("bootstrap.servers", args[0], "request.timeout.ms", 100_000,
                "default.api.timeout.ms", 600_000, "delivery.timeout.ms", 600_000, "max.block.ms", 600_000, "retry.backoff.max.ms", 100, "linger.ms", args[1].equals("fill") ? 50 : 0);
        int partitions = Integer.parseInt(args[2]);
        int each = Math.min(100, partitions);
        int topics = partitions / each;
        switch (args[1]) {
            case "create" -> {
                try (var admin = Admin.create(config)) {
                    short replicas = (short) Math.min(3, args[0].split(",").length);
                    admin.createTopics(List.of(new NewTopic("warm", 6, replicas))).all().get();
                    for (int from = 0; from < topics; from += TOPICS_AT_ONCE) {
                        var some = IntStream.range(from, Math.min(topics, from + TOPICS_AT_ONCE));
                        admin.createTopics(some.mapToObj(n -> new NewTopic("many-" + n, each, replicas)).toList()).all().get();
                    }
                }
            }
            case "fill" -> {
                for (int from = 0; from < topics; from += TOPICS_AT_ONCE) {
                    try (var producer = producer(config)) {
                        var sent = new ArrayList<Future<?>>();
                        for (int n = from * each; n < Math.min(topics, from + TOPICS_AT_ONCE) * each; n++) {
                            sent.add(producer.send(record("many-" + n / each, n % each)));
                        }
                        for (var one : sent) {
                            one.get();
                        }
                    }
                }
            }
            case "write" -> {
                try (var producer = producer(config)) {
                    // Another topic warms up the connections and the code that does not depend on the partition.
                    for (int n = 0; n < 2000; n++) {
                        producer.send(record("warm", 0)).get();
                    }
                    var ms = new ArrayList<Double>();
                    for (int n = 0; n < Math.min(1000, partitions); n += 2) {
                        producer.partitionsFor("many-" + n / each);
                        long startNanos = System.nanoTime();
                        producer.send(record("many-" + n / each, n % each)).get();
                        ms.add((System.nanoTime() - startNanos) / 1e6);
                    }
                    printPercentiles(ms);
                }
            }
            case "read" -> {
                var resting = IntStream.range(0, Math.min(1000, partitions) / 2).map(n -> 2 * n + 1)
                        .mapToObj(n -> new TopicPartition("many-" + n / each, n % each)).toList();
                var warm = new TopicPartition("warm", 0);
                Map<String, Object> reading = Map.of("bootstrap.servers", args[0], "fetch.max.wait.ms", 0, "max.partition.fetch.bytes", 1);
                try (var consumer = new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
                    consumer.assign(Stream.concat(Stream.of(warm), resting.stream()).toList());
                    consumer.pause(consumer.assignment());
                    for (int n = 0; n < 2000; n++) {
                        readFirst(consumer, warm);
                    }
                    printPercentiles(resting.stream().map(partition -> readFirst(consumer, partition)).toList());
                }
            }
            case "gap" -> {
                try (var producer = producer(config)) {
                    producer.send(record("warm", 0)).get();
                    int leader = producer.partitionsFor("warm").stream().filter(info -> info.partition() == 0).findFirst().orElseThrow().leader().id();
                    long startNanos = System.nanoTime();
                    ProcessHandle.of(Long.parseLong(args[2 + leader])).orElseThrow().destroyForcibly();
                    producer.send(record("warm", 0)).get();
                    System.out.printf("%.1f%n", (System.nanoTime() - startNanos) / 1e9);
                }
            }
            default -> throw new IllegalArgumentException(args[1]);
        }
    }

    /** Reads the first record of a paused partition, and returns the time for that in ms. */
    private static double readFirst(KafkaConsumer<byte[], byte[]> consumer, TopicPartition partition) {
        long startNanos = System.nanoTime();
        consumer.seek(partition, 0);
        consumer.resume(List.of(partition));
        if (consumer.poll(Duration.ofMinutes(1)).isEmpty()) {
            throw new IllegalStateException(partition + " has no record");
        }
        consumer.pause(List.of(partition));
        return (System.nanoTime() - startNanos) / 1e6;
    }

    private static void printPercentiles(List<Double> ms) {
        var sorted = ms.stream().sorted().toList();
        System.out.printf("%.2f, %.2f%n", sorted.get(ms.size() / 2), sorted.get(ms.size() * 99 / 100));
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> config) {
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    private static ProducerRecord<byte[], byte[]> record(String topic, int partition) {
        return new ProducerRecord<>(topic, partition, null, new byte[100]);
    }
}
