import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The measurements of raft.sh with Kafka's clients. Prints lines with a name and a value. After {@code transfer LEADER}
 * and {@code kill LEADER} it waits for a line on stdin, which raft.sh writes right before the transfer, or after the
 * node was killed. Arguments: BOOTSTRAP SECONDS RATE.
 */
class RaftBench {

    private static final int RECORD_BYTES = 100;

    /** One transfer to each node, which neither the producer nor the node has done before. */
    private static final int FIRST_TRANSFERS = 3;

    private static final int TRANSFERS = 6;

    public static void main(String[] args) throws Exception {
        int seconds = Integer.parseInt(args[1]);
        int rate = Integer.parseInt(args[2]);
        Map<String, Object> config = Map.of(
                "bootstrap.servers",
                args[0],
                "acks",
                "all",
                "linger.ms",
                0,
                "retry.backoff.ms",
                20L,
                "retry.backoff.max.ms",
                200L,
                "reconnect.backoff.ms",
                20L,
                "reconnect.backoff.max.ms",
                200L,
                "key.serializer",
                ByteArraySerializer.class,
                "value.serializer",
                ByteArraySerializer.class);
        try (var admin = Admin.create(Map.of("bootstrap.servers", args[0]))) {
            admin.createTopics(List.of(new NewTopic("bench", Optional.of(1), Optional.of((short) 3))))
                    .all()
                    .get();
            try (var producer = new KafkaProducer<byte[], byte[]>(config)) {
                var topicRecord = new ProducerRecord<byte[], byte[]>("bench", new byte[RECORD_BYTES]);
                // Excludes the time of the JIT compiler.
                send(producer, topicRecord, rate, seconds);
                var latencies = send(producer, topicRecord, rate, seconds).latencies();
                say("commit_p50_us", latencies[latencies.length / 2] / 1000);
                say("commit_p99_us", latencies[(int) (latencies.length * 0.99)] / 1000);
                for (int i = 0; i < FIRST_TRANSFERS + TRANSFERS; i++) {
                    int before = leader(admin);
                    say("transfer", before);
                    System.in.read();
                    long gap = send(producer, topicRecord, rate, 4).longestGapMs();
                    if (leader(admin) == before) {
                        throw new IllegalStateException("node " + before + " is still the leader 3 s after the transfer was started");
                    }
                    say(i < FIRST_TRANSFERS ? "first_transfer_gap_ms" : "transfer_gap_ms", gap);
                }
                say("kill", leader(admin));
                System.in.read();
                say("leader_kill_gap_ms", send(producer, topicRecord, rate, 5).longestGapMs());
            }
        }
    }

    private static int leader(Admin admin) throws Exception {
        var topics = admin.describeTopics(List.of("bench")).allTopicNames().get();
        return topics.get("bench").partitions().getFirst().leader().id();
    }

    private record Sent(long[] latencies, long longestGapMs) {}

    private static Sent send(
            KafkaProducer<byte[], byte[]> producer, ProducerRecord<byte[], byte[]> topicRecord, int rate, int seconds) {
        int count = rate * seconds;
        var latencies = new long[count];
        var failed = new AtomicInteger();
        var last = new AtomicLong(System.nanoTime());
        var gap = new AtomicLong();
        long start = System.nanoTime();
        for (int i = 0; i < count; i++) {
            long due = start + i * 1_000_000_000L / rate;
            while (System.nanoTime() < due) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            int n = i;
            producer.send(topicRecord, (metadata, failure) -> {
                long now = System.nanoTime();
                // Measured from the scheduled time, so that a stall counts for all delayed records.
                latencies[n] = now - due;
                gap.accumulateAndGet(now - last.getAndSet(now), Math::max);
                if (failure != null) {
                    failed.incrementAndGet();
                }
            });
        }
        producer.flush();
        if (failed.get() > 0) {
            throw new IllegalStateException(failed.get() + " records were not acknowledged");
        }
        Arrays.sort(latencies);
        return new Sent(latencies, TimeUnit.NANOSECONDS.toMillis(gap.get()));
    }

    private static void say(String name, long value) {
        System.out.println(name + " " + value);
    }
}
