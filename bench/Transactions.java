import java.util.ArrayList;
import java.util.List;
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
 * to three partitions and commits an offset, and the next one begins at once. Prints the median time of a transaction
 * and of a single record, in ms, and their ratio.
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
            double recordMs = medianMs(nanos / 4, () -> plain.send(new ProducerRecord<>(topic, 0, null, VALUE)).get());
            producer.initTransactions();
            double transactionMs = medianMs(nanos * 3 / 4, () -> {
                producer.beginTransaction();
                for (int partition = 0; partition < 3; partition++) {
                    producer.send(new ProducerRecord<>(topic, partition, null, VALUE));
                }
                producer.sendOffsetsToTransaction(Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(0)), consumer.groupMetadata());
                producer.commitTransaction();
                return null;
            });
            System.out.printf("%.2f %.2f %.2f%n", transactionMs, recordMs, transactionMs / recordMs);
        }
    }

    private static KafkaProducer<byte[], byte[]> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** Repeats a step for a time. The first run connects, and does not count. */
    private static double medianMs(long nanos, Callable<?> step) throws Exception {
        step.call();
        List<Long> times = new ArrayList<>();
        for (long end = System.nanoTime() + nanos, start; (start = System.nanoTime()) < end; ) {
            step.call();
            times.add(System.nanoTime() - start);
        }
        times.sort(null);
        return times.get(times.size() / 2) / 1e6;
    }
}
