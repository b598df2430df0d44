import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Measures the time until a record is acknowledged by all replicas: {@code Acknowledged BOOTSTRAP TOPIC RECORDS BYTES
 * [RATE] [PROPERTY=VALUE...]}. Sends one record at a time or, with a rate, that many per second without waiting. Prints
 * the median and the 99th percentile in µs, after a warm-up with the same number of records.
 */
final class Acknowledged {
    private Acknowledged() {}

    public static void main(String[] words) throws Exception {
        int count = Integer.parseInt(words[2]);
        var value = new byte[Integer.parseInt(words[3])];
        var settings =
                new HashMap<String, Object>(Map.of("bootstrap.servers", words[0], "acks", "all", "linger.ms", 0));
        boolean hasRate = words.length > 4 && !words[4].contains("=");
        Arrays.stream(words).skip(hasRate ? 5 : 4).forEach(word -> {
            int equals = word.indexOf('=');
            settings.put(word.substring(0, equals), word.substring(equals + 1));
        });
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            int partitions = producer.partitionsFor(words[1]).size();
            IntFunction<ProducerRecord<byte[], byte[]>> message =
                    n -> new ProducerRecord<>(words[1], n % partitions, null, value);
            long[] micros;
            if (hasRate) {
                int rate = Integer.parseInt(words[4]);
                steadily(producer, message, count, rate);
                micros = steadily(producer, message, count, rate);
            } else {
                oneByOne(producer, message, count);
                micros = oneByOne(producer, message, count);
            }
            Arrays.sort(micros);
            System.out.println(micros[count / 2] + " " + micros[(int) (count * 0.99)]);
        }
    }

    private static long[] oneByOne(
            KafkaProducer<byte[], byte[]> producer, IntFunction<ProducerRecord<byte[], byte[]>> message, int count)
            throws Exception {
        var micros = new long[count];
        for (int i = 0; i < count; i++) {
            long start = System.nanoTime();
            producer.send(message.apply(i)).get();
            micros[i] = (System.nanoTime() - start) / 1000;
        }
        return micros;
    }

    private static long[] steadily(
            KafkaProducer<byte[], byte[]> producer, IntFunction<ProducerRecord<byte[], byte[]>> message, int count, int rate) {
        var micros = new long[count];
        var failed = new AtomicReference<Exception>();
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            int n = i;
            long due = start + n * TimeUnit.SECONDS.toNanos(1) / rate;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            producer.send(message.apply(n), (_, failure) -> {
                // Measured from the scheduled time, so that a stall counts for all delayed records.
                micros[n] = (System.nanoTime() - due) / 1000;
                if (failure != null) {
                    failed.set(failure);
                }
            });
        }
        producer.flush();
        if (failed.get() != null) {
            throw new IllegalStateException(failed.get());
        }
        return micros;
    }
}
