import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * The load of Kafka clients for training the daemon's AOT cache: records with each compression type, written to all
 * partitions of a topic and read back, followed by a number of single records, and by transactions.
 *
 * <p>Run from source: {@code java -cp 'lib/*' KafkaLoad.java BOOTSTRAP TOPIC [RECORDS_ONE_BY_ONE]}. Fails when records
 * are missing.
 */
final class KafkaLoad {

    private static final int RECORDS = 500;
    private static final Duration TIME_MAX = Duration.ofSeconds(30);

    private KafkaLoad() {}

    public static void main(String[] words) throws Exception {
        int sent = 0;
        List<TopicPartition> partitions = List.of();
        for (var compression : List.of("none", "lz4", "zstd")) {
            Map<String, Object> settings =
                    Map.of("bootstrap.servers", words[0], "acks", "all", "compression.type", compression);
            try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
                partitions = producer.partitionsFor(words[1]).stream()
                        .map(info -> new TopicPartition(info.topic(), info.partition()))
                        .toList();
                for (int i = 0; i < RECORDS; i++, sent++) {
                    int partition = i % partitions.size();
                    var record = new ProducerRecord<>(words[1], partition, "key-" + i, "value-" + i);
                    var acknowledged = producer.send(record);
                    if (i % 100 == 0) {
                        acknowledged.get();
                    }
                }
            }
        }
        if (words.length > 2) {
            int records = Integer.parseInt(words[2]);
            inBulk(words[0], words[1], 2 * records);
            oneByOne(words[0], words[1], records);
            inTransactions(words[0], words[1], records / 20);
            sent += 3 * records + records / 20 * 2;
        }
        try (var consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", words[0]), new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long deadline = System.nanoTime() + TIME_MAX.toNanos();
            for (int got = 0; got < sent; ) {
                if (System.nanoTime() > deadline) {
                    throw new IllegalStateException(got + " of " + sent + " records after " + TIME_MAX);
                }
                got += consumer.poll(Duration.ofMillis(200)).count();
            }
        }
    }

    /** Sends a stream of large Raft entries. Code that is compiled without a profile of them is discarded at the first. */
    private static void inBulk(String bootstrap, String topic, int records) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all", "batch.size", 20 << 10);
        var value = "v".repeat(1 << 10);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, value));
            }
        }
    }

    /** Runs transactions that write to two partitions and commit an offset. */
    private static void inTransactions(String bootstrap, String topic, int count) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", topic, "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", topic),
                        new StringDeserializer(),
                        new StringDeserializer())) {
            producer.initTransactions();
            for (int i = 0; i < count; i++) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(topic, 0, "key", "value"));
                producer.send(new ProducerRecord<>(topic, 1, "key", "value"));
                producer.sendOffsetsToTransaction(
                        Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(i)), consumer.groupMetadata());
                producer.commitTransaction();
            }
        }
    }

    /** Sends single records, each in its own Raft entry, until the JVM has enough profiling data for them. */
    private static void oneByOne(String bootstrap, String topic, int records) throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "acks", "all", "linger.ms", 0);
        try (var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            for (int i = 0; i < records; i++) {
                producer.send(new ProducerRecord<>(topic, 0, "key-" + i, "value-" + i))
                        .get();
            }
        }
    }
}
