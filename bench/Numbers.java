import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * Writes numbered records of 1 KB to all partitions of an empty topic until its standard input ends, and reads them
 * back: {@code Numbers BOOTSTRAP TOPIC RATE}. For each line of input it prints the longest wait for an acknowledgement
 * since the line before, in ms. At the end it prints the numbers of records that were sent, and of those that failed,
 * are missing or are out of order, and on a further line the longest wait since the last line of input.
 */
final class Numbers {
    private static final AtomicLong LONGEST_NANOS = new AtomicLong();
    private static final AtomicLong WRONG = new AtomicLong();

    private Numbers() {}

    public static void main(String[] words) {
        var input = CompletableFuture.runAsync(() -> {
            while (IO.readln() != null) {
                IO.println(TimeUnit.NANOSECONDS.toMillis(LONGEST_NANOS.getAndSet(0)));
            }
        });
        Map<String, Object> settings = Map.of("bootstrap.servers", words[0]);
        long sent = 0;
        int partitions;
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            partitions = producer.partitionsFor(words[1]).size();
            long start = System.nanoTime();
            for (; !input.isDone(); sent++) {
                long due = start + sent * TimeUnit.SECONDS.toNanos(1) / Integer.parseInt(words[2]);
                LockSupport.parkNanos(due - System.nanoTime());
                var value = ByteBuffer.allocate(1000).putLong(sent / partitions).array();
                producer.send(new ProducerRecord<>(words[1], (int) (sent % partitions), null, value), (_, failure) -> {
                    LONGEST_NANOS.accumulateAndGet(System.nanoTime() - due, Math::max);
                    WRONG.addAndGet(failure == null ? 0 : 1);
                });
            }
        }
        long read = read(settings, words[1]);
        IO.println(sent + " " + (WRONG.get() + Math.abs(sent - read)));
        IO.println(TimeUnit.NANOSECONDS.toMillis(LONGEST_NANOS.get()));
    }

    /** Each record has its offset as its number. */
    private static long read(Map<String, Object> settings, String topic) {
        long read = 0;
        try (var consumer = new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
            var partitions = consumer.partitionsFor(topic).stream()
                    .map(partition -> new TopicPartition(topic, partition.partition()))
                    .toList();
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            var ends = consumer.endOffsets(partitions);
            while (partitions.stream().anyMatch(partition -> consumer.position(partition) < ends.get(partition))) {
                for (var each : consumer.poll(Duration.ofSeconds(1))) {
                    read++;
                    WRONG.addAndGet(ByteBuffer.wrap(each.value()).getLong() == each.offset() ? 0 : 1);
                }
            }
        }
        return read;
    }
}
