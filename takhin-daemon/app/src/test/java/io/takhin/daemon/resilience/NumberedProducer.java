package io.takhin.daemon.resilience;

import io.takhin.daemon.harness.Polling;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.ObjLongConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * A Kafka producer with idempotence that sends numbered records and remembers which were acknowledged. One that gives
 * up is followed by another under a name of its own.
 */
final class NumberedProducer implements AutoCloseable {

    private static final int IN_FLIGHT_MAX = 200;
    private static final long PAUSE_NANOS = 2_000_000;

    /**
     * A cluster's CPU time depends on the number of requests. With Kafka's 5 ms, a few producers would use a whole
     * core.
     */
    private static final int LINGER_MS = Integer.getInteger("takhin.linger", 20);

    private final String name;
    private final String topic;
    private final int partitions;
    private final String bootstrap;
    private final Map<String, ?> settings;
    private final Load load;
    private final Queue<Acknowledged> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<String> sent = new ConcurrentLinkedQueue<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong longestGapNanos = new AtomicLong();
    private final AtomicLong lastNanos = new AtomicLong(System.nanoTime());
    private final Thread thread;
    private volatile boolean stopping;
    private volatile boolean discarded;

    /** A record that the producer was told is kept; where, it may not hear when the answer came late. */
    record Acknowledged(int partition, long offset, String value) {

        boolean offsetKnown() {
            return offset >= 0;
        }
    }

    /**
     * What a producer sends.
     *
     * @param pauseNanos the time between two records
     * @param keys the number of keys, a multiple of the partitions; 0 for records without a key
     * @param paddingBytes the size of a header that makes each record larger; 0 for none
     * @param waits receives the partition of each acknowledged record and the {@link System#nanoTime} of its send
     */
    record Load(long pauseNanos, int keys, int paddingBytes, ObjLongConsumer<String> waits) {
        static final Load DEFAULT = new Load(PAUSE_NANOS, 0, (_, _) -> {});

        /** A stream of Raft entries that are large enough to be deferred for one follower. */
        static final Load LARGE = new Load(15_000_000, 0, 20 << 10, (_, _) -> {});

        Load(long pauseNanos, int keys, ObjLongConsumer<String> waits) {
            this(pauseNanos, keys, 0, waits);
        }
    }

    /** A producer that waits 10 s for each response. */
    NumberedProducer(String name, String topic, int partitions, String bootstrap) {
        this(name, topic, partitions, bootstrap, 10_000);
    }

    /** A producer that waits {@code requestTimeoutMs} for each response. */
    NumberedProducer(String name, String topic, int partitions, String bootstrap, int requestTimeoutMs) {
        this(name, topic, partitions, bootstrap, Map.of(ProducerConfig.REQUEST_TIMEOUT_MS_CONFIG, requestTimeoutMs));
    }

    /** A producer with settings of its own, such as a login. */
    NumberedProducer(String name, String topic, int partitions, String bootstrap, Map<String, ?> settings) {
        this(name, topic, partitions, bootstrap, settings, Load.DEFAULT);
    }

    /** A producer with settings and a load of its own. */
    NumberedProducer(String name, String topic, int partitions, String bootstrap, Map<String, ?> settings, Load load) {
        this.load = load;
        this.name = name;
        this.topic = topic;
        this.partitions = partitions;
        this.bootstrap = bootstrap;
        this.settings = settings;
        this.thread =
                Thread.ofPlatform().daemon().name("takhin-producer-" + name).start(this::run);
    }

    private void run() {
        for (int generation = 0; !stopping; generation++) {
            produce(name + "." + generation);
        }
    }

    /** Sends until it is told to stop or a record fails. */
    private void produce(String as) {
        var free = new Semaphore(IN_FLIGHT_MAX);
        int before = failures.size();
        try (var producer = new KafkaProducer<String, String>(config(as))) {
            long n = 0;
            while (!stopping && failures.size() == before) {
                if (!free.tryAcquire()) {
                    LockSupport.parkNanos(PAUSE_NANOS);
                    continue;
                }
                var value = as + ":" + n;
                var key = load.keys == 0 ? null : String.valueOf(n % load.keys);
                var topicRecord = new ProducerRecord<String, String>(topic, (int) (n % partitions), key, value);
                if (load.paddingBytes > 0) {
                    topicRecord.headers().add("padding", new byte[load.paddingBytes]);
                }
                long sentNanos = System.nanoTime();
                sent.add(value);
                var _ = producer.send(topicRecord, (metadata, failure) -> {
                    free.release();
                    if (failure == null) {
                        acknowledged(new Acknowledged(metadata.partition(), metadata.offset(), value));
                        load.waits.accept(topic + "-" + metadata.partition(), sentNanos);
                    } else {
                        failures.add(value + ": " + failure);
                    }
                });
                n++;
                LockSupport.parkNanos(load.pauseNanos);
            }
            if (discarded) {
                producer.close(Duration.ZERO);
            } else {
                producer.flush();
            }
        }
    }

    private void acknowledged(Acknowledged one) {
        acknowledged.add(one);
        long now = System.nanoTime();
        longestGapNanos.accumulateAndGet(now - lastNanos.getAndSet(now), Math::max);
    }

    private Map<String, Object> config(String as) {
        var config = new HashMap<String, Object>(Map.of(
                ProducerConfig.BOOTSTRAP_SERVERS_CONFIG,
                bootstrap,
                ProducerConfig.CLIENT_ID_CONFIG,
                as,
                ProducerConfig.ACKS_CONFIG,
                "all",
                ProducerConfig.ENABLE_IDEMPOTENCE_CONFIG,
                true,
                ProducerConfig.DELIVERY_TIMEOUT_MS_CONFIG,
                110_000,
                ProducerConfig.MAX_BLOCK_MS_CONFIG,
                110_000,
                ProducerConfig.RETRY_BACKOFF_MAX_MS_CONFIG,
                500L,
                ProducerConfig.LINGER_MS_CONFIG,
                LINGER_MS,
                ProducerConfig.KEY_SERIALIZER_CLASS_CONFIG,
                StringSerializer.class,
                ProducerConfig.VALUE_SERIALIZER_CLASS_CONFIG,
                StringSerializer.class));
        config.putAll(settings);
        return config;
    }

    Queue<Acknowledged> acknowledged() {
        return acknowledged;
    }

    Queue<String> sent() {
        return sent;
    }

    Queue<String> failures() {
        return failures;
    }

    /** The longest time between two acknowledgements since the last call, in ms. */
    long takeLongestGapMs() {
        return TimeUnit.NANOSECONDS.toMillis(longestGapNanos.getAndSet(0));
    }

    /** Waits until the records that were sent so far, and one more, are acknowledged or have failed. */
    void awaitSent() {
        int before = sent.size();
        Polling.FAST.await("the acknowledgements", () -> acknowledged.size() + failures.size() > before);
    }

    /** Sends nothing more and waits for the answers to what was sent. */
    @Override
    public void close() {
        stopping = true;
        Polling.FAST.await(thread.getName() + " ends", () -> !thread.isAlive());
    }
}
