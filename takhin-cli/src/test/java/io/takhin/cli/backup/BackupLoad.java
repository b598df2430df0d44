package io.takhin.cli.backup;

import io.takhin.common.Pause;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Clients that write numbers until they are closed, and remember when. One thread for each kind of write. */
final class BackupLoad implements AutoCloseable {

    static final int PARTITIONS = 3;
    static final String ORDERS = "orders";
    static final String PAIRS = "pairs";

    /** Its offset for partition 0 of orders counts the commits. */
    static final String READERS = "readers";

    /** Its offset for partition 0 of orders is the number of the newest committed transaction. */
    static final String COPIES = "copies";

    private static final int ABORTED = 4;

    /** Between two writes of a client; bounds the memory of long runs. */
    private static final Duration PAUSE = Duration.ofMillis(Long.getLong("takhin.pause", 0));

    private final String bootstrap;
    private final CountDownLatch begun = new CountDownLatch(3);
    private volatile boolean stopped;
    private final List<Thread> threads;
    private final Map<String, Throwable> failures = new ConcurrentHashMap<>();

    /** Record n is in partition n % 3 of orders. */
    final Map<Integer, Write> records = new ConcurrentHashMap<>();

    /** Transaction n wrote n to all partitions of pairs; every fourth one was aborted. */
    final Map<Integer, Write> transactions = new ConcurrentHashMap<>();

    /** Commits of the group readers. */
    final Map<Integer, Write> commits = new ConcurrentHashMap<>();

    /**
     * When something was written, in ms since the epoch.
     *
     * @param sentMs before it was sent
     * @param ackedMs after it was acknowledged; the largest number before
     */
    record Write(long sentMs, long ackedMs) {}

    private interface Work {
        void run() throws InterruptedException, ExecutionException, TimeoutException;
    }

    /** Starts the clients. */
    BackupLoad(String bootstrap) {
        this.bootstrap = bootstrap;
        this.threads = List.of(
                thread("load-records", this::write),
                thread("load-transactions", this::transact),
                thread("load-commits", this::commit));
    }

    /** Whether a transaction was aborted. */
    static boolean isAborted(int transaction) {
        return transaction % ABORTED == 0;
    }

    private Thread thread(String name, Work work) {
        return Thread.ofPlatform().name(name).start(() -> {
            try {
                work.run();
            } catch (Exception e) {
                failures.put(name, e);
            }
        });
    }

    private void write() throws InterruptedException, ExecutionException, TimeoutException {
        try (var producer = producer(Map.of("linger.ms", "3"))) {
            for (int n = 0; !stopped; n++) {
                int number = n;
                long sentMs = System.currentTimeMillis();
                records.put(number, new Write(sentMs, Long.MAX_VALUE));
                var sent = producer.send(
                        new ProducerRecord<>(ORDERS, n % PARTITIONS, null, String.valueOf(n)), (_, failure) -> {
                            if (failure == null) {
                                records.put(number, new Write(sentMs, System.currentTimeMillis()));
                            }
                        });
                if (n % 20 == 0) {
                    sent.get(30, TimeUnit.SECONDS);
                    begun(n);
                    Pause.of(PAUSE);
                }
            }
        }
    }

    private void transact() throws InterruptedException {
        try (var producer = producer(Map.of("transactional.id", "pairs"));
                var group = consumer(COPIES)) {
            producer.initTransactions();
            for (int n = 1; !stopped; n++) {
                Pause.of(PAUSE);
                long sentMs = System.currentTimeMillis();
                transactions.put(n, new Write(sentMs, Long.MAX_VALUE));
                producer.beginTransaction();
                for (int partition = 0; partition < PARTITIONS; partition++) {
                    var _ = producer.send(new ProducerRecord<>(
                            PAIRS,
                            partition,
                            System.currentTimeMillis() + (partition - 1) * 60_000L,
                            null,
                            String.valueOf(n)));
                }
                producer.sendOffsetsToTransaction(offset(n), group.groupMetadata());
                if (isAborted(n)) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                    transactions.put(n, new Write(sentMs, System.currentTimeMillis()));
                    begun(n - 1);
                }
            }
        }
    }

    private void commit() throws InterruptedException {
        try (var consumer = consumer(READERS)) {
            consumer.assign(List.of(new TopicPartition(ORDERS, 0)));
            for (int n = 1; !stopped; n++) {
                Pause.of(PAUSE);
                long sentMs = System.currentTimeMillis();
                commits.put(n, new Write(sentMs, Long.MAX_VALUE));
                consumer.commitSync(offset(n));
                commits.put(n, new Write(sentMs, System.currentTimeMillis()));
                begun(n - 1);
            }
        }
    }

    private void begun(int before) {
        if (before == 0) {
            begun.countDown();
        }
    }

    private static Map<TopicPartition, OffsetAndMetadata> offset(int n) {
        return Map.of(new TopicPartition(ORDERS, 0), new OffsetAndMetadata(n));
    }

    private KafkaConsumer<String, String> consumer(String group) {
        var config = Map.<String, Object>of("bootstrap.servers", bootstrap, "group.id", group);
        return new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
    }

    private KafkaProducer<String, String> producer(Map<String, String> more) {
        var config = new HashMap<String, Object>(more);
        config.put("bootstrap.servers", bootstrap);
        return new KafkaProducer<>(config, new StringSerializer(), new StringSerializer());
    }

    /** Waits until each client has written something. */
    void awaitWrites() throws InterruptedException {
        if (!begun.await(1, TimeUnit.MINUTES)) {
            throw new AssertionError("a client does not write: " + failures);
        }
    }

    /** Stops all clients, and waits until everything is acknowledged. */
    @Override
    public void close() {
        stopped = true;
        try {
            for (var thread : threads) {
                if (!thread.join(Duration.ofMinutes(1))) {
                    throw new AssertionError(thread.getName() + " does not end");
                }
            }
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
        if (!failures.isEmpty()) {
            throw new AssertionError("a client failed: " + failures);
        }
    }
}
