package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.harness.ProcessCluster;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Three applications at once: an idempotent producer, a {@link Transformer} that copies its records with transactions,
 * and a producer of a compacted topic. They report their waits to {@link Stalls}.
 */
final class MixedClients implements AutoCloseable {

    static final String ORDERS = "orders";
    static final int PARTITIONS = 6;
    private static final String COPIES = "copies";
    private static final String COMPACTED = "compacted";
    static final List<String> TOPICS = List.of(ORDERS, COPIES, COMPACTED);

    private static final int KEYS = 20 * PARTITIONS;
    private static final int ABORT_EVERY = 7;

    /** The CPU time of a cluster depends on the number of requests, and five nodes have to fit on two cores. */
    private static final int LINGER_MS = 200;

    private static final long TRANSACTION_PAUSE_MS = 400;

    /** The records of an hour fit into the heap of a test. */
    private static final long PAUSE_NANOS = 10_000_000;

    private final ProcessCluster cluster;
    private final NumberedProducer orders;
    private final NumberedProducer compacted;
    private final Transformer transformer;
    private final FollowingReader ordersReader;
    private final FollowingReader copiesReader;

    /** Creates the topics and starts the clients. */
    MixedClients(ProcessCluster cluster, int requestTimeoutMs, Stalls stalls) {
        this.cluster = cluster;
        create(ORDERS, Map.of());
        create(COPIES, Map.of());
        create(
                COMPACTED,
                Map.of("cleanup.policy", "compact", "segment.ms", "10000", "min.cleanable.dirty.ratio", "0.01"));
        var servers = cluster.bootstrap();
        var settings = Map.of("request.timeout.ms", requestTimeoutMs, "linger.ms", LINGER_MS);
        this.orders = new NumberedProducer(
                ORDERS,
                ORDERS,
                PARTITIONS,
                servers,
                settings,
                new NumberedProducer.Load(
                        PAUSE_NANOS, 0, (partition, since) -> stalls.waited("idempotent producer", partition, since)));
        this.compacted = new NumberedProducer(
                COMPACTED,
                COMPACTED,
                PARTITIONS,
                servers,
                settings,
                new NumberedProducer.Load(
                        PAUSE_NANOS,
                        KEYS,
                        (partition, since) -> stalls.waited("compacted producer", partition, since)));
        this.transformer = new Transformer(ORDERS, COPIES, servers, "consumer", ABORT_EVERY, since -> {
            stalls.waited("transactions", "a commit", since);
            Faults.elapse(TRANSACTION_PAUSE_MS);
        });
        this.ordersReader = new FollowingReader(ORDERS, PARTITIONS, servers);
        this.copiesReader = new FollowingReader(COPIES, PARTITIONS, servers, true);
    }

    private void create(String topic, Map<String, String> configs) {
        cluster.createTopic(topic, PARTITIONS, 3, configs);
    }

    /**
     * Waits until all that was sent before the call is answered, and the committed copy of each partition has grown.
     */
    void awaitProgress(String when) {
        var copied = copiesReader.values().stream().map(List::size).toList();
        for (var producer : List.of(orders, compacted)) {
            int sent = producer.sent().size();
            cluster.await(
                    "acknowledgements " + when,
                    () -> producer.acknowledged().size() + producer.failures().size() > sent);
        }
        cluster.await(
                () -> "committed copies " + when + ", " + copiesReader.problems() + transformer.failures(),
                () -> IntStream.range(0, PARTITIONS)
                        .allMatch(n -> copiesReader.values().get(n).size() > copied.get(n)));
    }

    /** Stops the producers, and checks that nothing acknowledged is lost or doubled; returns the numbers of records. */
    String check() {
        orders.close();
        compacted.close();
        var records = new RecordCheck(List.of(orders), ordersReader.values());
        cluster.await(
                "the reader has all records",
                () -> records.readAll() || !ordersReader.problems().isEmpty());
        cluster.await(
                () -> "all records are copied, " + copiesReader.problems(),
                () -> count(copiesReader) >= count(ordersReader));
        transformer.close();
        assertEquals(
                List.of(),
                Stream.of(orders.failures(), compacted.failures(), ordersReader.problems(), copiesReader.problems())
                        .flatMap(Queue::stream)
                        .limit(10)
                        .toList());
        assertEquals(List.of(), records.problems());
        for (int n = 0; n < PARTITIONS; n++) {
            assertEquals(
                    -1,
                    Arrays.mismatch(
                            ordersReader.values().get(n).toArray(),
                            copiesReader.values().get(n).toArray()),
                    "the first difference of the copy of partition " + n);
        }
        try (var reader = new FollowingReader(COMPACTED, PARTITIONS, cluster.bootstrap(), true)) {
            var keys = new RecordCheck(List.of(compacted), reader.values());
            cluster.await(
                    () -> "the compacted topic is complete: " + keys.compactedProblems(KEYS) + reader.problems(),
                    () -> keys.compactedProblems(KEYS).isEmpty());
            assertEquals(List.of(), List.copyOf(reader.problems()));
            return ORDERS + ": " + records + "; " + transformer.commits() + " transactions, "
                    + transformer.failures().size() + " restarts of their application; " + COMPACTED + ": " + keys
                    + ", " + count(reader) + " left by compaction";
        }
    }

    /** The number of acknowledged records that {@link #check} compares one by one. */
    int acknowledged() {
        return orders.acknowledged().size();
    }

    private static int count(FollowingReader reader) {
        return reader.values().stream().mapToInt(List::size).sum();
    }

    @Override
    public void close() {
        Stream.<Runnable>of(
                        orders::close, compacted::close, transformer::close, ordersReader::close, copiesReader::close)
                .forEach(Runnable::run);
    }
}
