import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the time from sending a record of 1 KiB to reading it: {@code EndToEnd BOOTSTRAP TOPIC RATE SECONDS}, with
 * the rate in records per second. Prints the median and the 99th percentile in µs. A first second, in which the clients
 * connect, does not count.
 */
final class EndToEnd {
    private EndToEnd() {}

    public static void main(String[] words) throws Exception {
        var topic = words[1];
        int rate = Integer.parseInt(words[2]);
        Map<String, Object> settings = Map.of("bootstrap.servers", words[0], "batch.size", 65536, "linger.ms", 5);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
                var consumer =
                        new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            List<TopicPartition> partitions = producer.partitionsFor(topic).stream()
                    .map(each -> new TopicPartition(topic, each.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToEnd(partitions);
            partitions.forEach(consumer::position);
            long[] micros = {};
            for (int count : List.of(rate, rate * Integer.parseInt(words[3]))) {
                var sender = Thread.ofPlatform().daemon().start(() -> send(producer, topic, rate, count));
                micros = read(consumer, count);
                sender.join();
            }
            Arrays.sort(micros);
            System.out.println(micros[micros.length / 2] + " " + micros[(int) (micros.length * 0.99)]);
        }
    }

    /** Each record has the time for which it was scheduled, so that a stall counts for all delayed records. */
    private static void send(KafkaProducer<byte[], byte[]> producer, String topic, int rate, int count) {
        long start = System.nanoTime();
        for (long n = 0; n < count; n++) {
            long due = start + n * TimeUnit.SECONDS.toNanos(1) / rate;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(1_000_000);
            }
            producer.send(new ProducerRecord<>(
                    topic, ByteBuffer.allocate(1024).putLong(due).array()));
        }
    }

    private static long[] read(KafkaConsumer<byte[], byte[]> consumer, int count) {
        var micros = new long[count];
        long deadline = System.nanoTime() + TimeUnit.MINUTES.toNanos(5);
        for (int n = 0; n < count; ) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("only " + n + " of " + count + " records have arrived");
            }
            for (var record : consumer.poll(Duration.ofSeconds(1))) {
                micros[n++] = (System.nanoTime() - ByteBuffer.wrap(record.value()).getLong()) / 1000;
            }
        }
        return micros;
    }
}
