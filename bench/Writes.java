import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.apache.kafka.common.serialization.LongSerializer;

/**
 * Writes records of 1 KiB with Kafka's producer: {@code Writes BOOTSTRAP TOPIC MIB large|keyed}. {@code large} uses
 * batches of 64 KiB. {@code keyed} uses the default settings, and a key for each record. Fails unless every record is
 * acknowledged.
 */
final class Writes {
    private Writes() {}

    public static void main(String[] words) {
        boolean keyed = words[3].equals("keyed");
        var settings = new HashMap<String, Object>(Map.of("bootstrap.servers", words[0]));
        if (!keyed) {
            settings.put("batch.size", 64 << 10);
        }
        var value = new byte[1024];
        new Random(1).nextBytes(value);
        var failed = new AtomicReference<Exception>();
        try (var producer = new KafkaProducer<>(settings, new LongSerializer(), new ByteArraySerializer())) {
            for (long n = Long.parseLong(words[2]) << 10; n > 0; n--) {
                producer.send(new ProducerRecord<>(words[1], keyed ? n : null, value), (_, failure) -> failed.compareAndSet(null, failure));
            }
        }
        if (failed.get() != null) {
            throw new IllegalStateException(failed.get());
        }
    }
}
