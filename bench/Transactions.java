import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Compares a transaction with one record: {@code Transactions BOOTSTRAP TOPIC SECONDS}. Each transaction writes a record
 * to the same three partitions and commits an offset, and the next one begins at once. Prints the median time of a
 * transaction and of a single record, in ms, and their ratio. Then prints the mean of a transaction, which includes the
 * client's backoffs.
 */
final class Transactions {
    private static final byte[] VALUE = new byte[1024];

    private Transactions() {}

    public static void main(String[] words) throws Exception {
        var topic = words[1];
        long nanos = TimeUnit.SECONDS.toNanos(Long.parseLong(words[2]));
        try (var plain = producer(Map.of("bootstrap.servers", words[0], "linger.ms", 0));
                var producer = producer(Map.of("bootstrap.servers", words[0], "linger.ms", 0, "transactional.id", topic));
                var consumer = new KafkaConsumer<>(
                        Map.<String, Object>of("bootstrap.servers", words[0], "group.id", topic),
                        new ByteArrayDeserializer(),
                        new ByteArrayDeserializer())) {
            var records = timesMs(nanos / 4, () -> plain.send(new ProducerRecord<>(topic, 0, null, VALUE)).get());
            producer.initTransactions();
            var transactions = timesMs(nanos * 3 / 4, () -> {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, null, VALUE));
                }
                producer.sendOffsetsToTransaction(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)), consumer.groupMetadata());
                producer.commitTransaction();
                return null;
            });
            double recordMs = records.get(records.size() / 2), transactionMs = transactions.get(transactions.size() / 2);
            double meanMs = transactions.stream().mapToDouble(ms -> ms).average().orElseThrow();
            System.out.printf(Locale.ROOT, "%.2f %.2f %.2f %.2f%n", transactionMs, recordMs, transactionMs / recordMs, meanMs);
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Repeats a step for a time, and returns the sorted durations. The first run connects, and does not count. */
    private static List<Double> timesMs(long nanos, Callable<?> step) throws Exception {
        step.call();
        List<Double> times = new ArrayList<>();
        for (long end = System.nanoTime() + nanos, start; (start = System.nanoTime()) < end; ) {
            step.call();
            times.add((System.nanoTime() - start) / 1e6);
        }
        times.sort(null);
        return times;
    }
}
