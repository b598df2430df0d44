package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.daemon.harness.ProcessCluster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;

/** An idempotent producer of a new topic with three replicas, and a reader that checks its records. */
public final class CheckedLoad implements AutoCloseable {

    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 6;

    private final LongAccumulator longestWaitMs = new LongAccumulator(Math::max, 0);
    private final ProcessCluster cluster;
    private final NumberedProducer producer;
    private final FollowingReader reader;

    /** Creates the topic, and returns when a record has been acknowledged. */
    public CheckedLoad(ProcessCluster cluster) {
        this.cluster = cluster;
        var topic = new TopicCreate.Request(TOPIC, PARTITIONS, 3, Map.of(), false, false);
        cluster.call(1, AdminMethods.TOPIC_CREATE, topic, Duration.ofMinutes(1));
        var load = new NumberedProducer.Load(
                NumberedProducer.Load.DEFAULT.pauseNanos(),
                0,
                (_, sentNanos) ->
                        longestWaitMs.accumulate(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sentNanos)));
        this.producer = new NumberedProducer("p", TOPIC, PARTITIONS, cluster.bootstrap(), Map.of(), load);
        this.reader = new FollowingReader(TOPIC, PARTITIONS, cluster.bootstrap(), false);
        awaitProgress();
    }

    /** Waits until another record is acknowledged. */
    public void awaitProgress() {
        int before = producer.acknowledged().size();
        cluster.await("another record", () -> producer.acknowledged().size() > before);
    }

    /** The longest time from a send to its acknowledgement, among the records sent since the last call. */
    public long takeLongestWaitMs() throws InterruptedException {
        producer.awaitSent();
        return longestWaitMs.getThenReset();
    }

    /** Stops the producer, and checks that no send has failed and that each record is read once and in order. */
    public void assertNothingLost() {
        producer.close();
        var records = new RecordCheck(List.of(producer), reader.values());
        cluster.await(
                () -> "all records are read: " + records,
                () -> records.readAll() || !reader.problems().isEmpty());
        assertEquals(List.of(), List.copyOf(producer.failures()));
        assertEquals(List.of(), List.copyOf(reader.problems()));
        assertEquals(List.of(), records.problems());
    }

    @Override
    public void close() {
        producer.close();
        reader.close();
    }
}
