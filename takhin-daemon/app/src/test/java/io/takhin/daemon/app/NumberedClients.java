package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;

/** An idempotent producer that sends numbers all the time, and a consumer that expects each of them once, in order. */
final class NumberedClients implements AutoCloseable {

    static final String TOPIC = "numbers";

    private static final int STEP = 200;
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final Map<String, Object> connection;
    private final AtomicReference<Throwable> failure = new AtomicReference<>();
    private final CompletableFuture<Void> producing;
    private final CompletableFuture<Void> consuming;
    private volatile boolean stopping;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger read = new AtomicInteger();

    /** Starts both. The topic is created by the first request. */
    NumberedClients(String bootstrap) {
        this(Map.of("bootstrap.servers", bootstrap));
    }

    /** Starts both with the settings for a connection. */
    NumberedClients(Map<String, Object> connection) {
        this.connection = connection;
        producing = CompletableFuture.runAsync(
                this::produce, task -> Thread.ofPlatform().daemon().start(task));
        consuming = CompletableFuture.runAsync(
                this::consume, task -> Thread.ofPlatform().daemon().start(task));
    }

    private void produce() {
        var settings = new HashMap<>(connection);
        settings.put("enable.idempotence", true);
        // Fewer requests for the same records leave CPU time for the tests beside this one.
        settings.put("linger.ms", 20);
        try (var producer = new KafkaProducer<>(settings, new IntegerSerializer(), new IntegerSerializer())) {
            while (!stopping) {
                var _ = producer.send(new ProducerRecord<>(TOPIC, 0, null, sent.getAndIncrement()), (_, problem) -> {
                    if (problem != null) {
                        failure.compareAndSet(null, problem);
                    }
                });
                LockSupport.parkNanos(PAUSE_NS);
            }
        }
    }

    private void consume() {
        var settings = new HashMap<>(connection);
        settings.put("auto.offset.reset", "earliest");
        try (var consumer = new KafkaConsumer<>(settings, new IntegerDeserializer(), new IntegerDeserializer())) {
            consumer.assign(List.of(new TopicPartition(TOPIC, 0)));
            while (!stopping || (read.get() < sent.get() && failure.get() == null)) {
                for (var each : consumer.poll(Duration.ofMillis(200))) {
                    int expected = read.getAndIncrement();
                    if (each.value() != expected) {
                        failure.compareAndSet(
                                null, new AssertionError("expected " + expected + ", read " + each.value()));
                    }
                }
            }
        } catch (RuntimeException e) {
            failure.compareAndSet(null, e);
        }
    }

    /** Waits until some hundred more numbers were sent and read. */
    void awaitProgress() {
        int wanted = sent.get() + STEP;
        long deadline = System.nanoTime() + ProcessCluster.AWAIT_TIMEOUT.toNanos();
        while (read.get() < wanted) {
            check();
            assertTrue(System.nanoTime() - deadline < 0, read + " of " + wanted + " numbers read");
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
    }

    private void check() {
        var problem = failure.get();
        if (problem != null) {
            throw new AssertionError("a client saw an error", problem);
        }
    }

    /** Stops sending and returns how many numbers were sent. */
    int sent() throws Exception {
        stopping = true;
        producing.get(60, TimeUnit.SECONDS);
        return sent.get();
    }

    /** How many numbers were read; after {@link #sent}. */
    int read() throws Exception {
        consuming.get(60, TimeUnit.SECONDS);
        check();
        return read.get();
    }

    @Override
    public void close() {
        stopping = true;
    }
}
