package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.kafka.ShareClients;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;

/**
 * The applications that work during an upgrade: an idempotent producer, a {@link Transformer} that copies its records
 * with a consumer group and transactions, and a share group that accepts them.
 */
public final class UpgradeClients implements AutoCloseable {

    public static final String ORDERS = "shop-orders";
    public static final String COPIES = "shop-copies";
    public static final int PARTITIONS = 3;

    private static final String WORKERS = "workers";
    private static final int ABORT_EVERY = 5;

    /** Few requests leave the CPU to the nodes that start. */
    private static final long PAUSE_MS = 500;

    private final ProcessCluster cluster;
    private final NumberedProducer producer;
    private final Transformer transformer;
    private final ShareWorkers workers;
    private final FollowingReader orders;
    private final FollowingReader copies;

    /** Creates the topics and starts the clients, with the settings of a connection that may do so. */
    public UpgradeClients(ProcessCluster cluster, Map<String, Object> connection) throws Exception {
        this.cluster = cluster;
        try (var admin = Admin.create(connection)) {
            admin.createTopics(Stream.of(ORDERS, COPIES)
                            .map(name -> new NewTopic(name, PARTITIONS, (short) 3))
                            .toList())
                    .all()
                    .get();
            ShareClients.configure(
                    admin, WORKERS, Map.of("share.auto.offset.reset", "earliest", "share.delivery.count.limit", "25"));
        }
        var load = new NumberedProducer.Load(PAUSE_MS * 1_000_000 / PARTITIONS, 0, (_, _) -> {});
        var settings = new HashMap<>(connection);
        settings.put("linger.ms", PAUSE_MS);
        this.producer = new NumberedProducer("p", ORDERS, PARTITIONS, cluster.bootstrap(), settings, load);
        this.transformer =
                new Transformer(ORDERS, COPIES, connection, "classic", ABORT_EVERY, _ -> Faults.elapse(PAUSE_MS));
        this.workers = new ShareWorkers(cluster.bootstrap(), connection, WORKERS, ORDERS, 1);
        this.orders = new FollowingReader(ORDERS, PARTITIONS, connection, false);
        this.copies = new FollowingReader(COPIES, PARTITIONS, connection, true);
    }

    /** Waits until each application has completed further work. */
    public void awaitProgress(String when) {
        int acknowledged = producer.acknowledged().size();
        int commits = transformer.commits();
        int accepted = workers.confirmed().size();
        cluster.await(
                () -> "an acknowledged record " + when + ": " + producer.failures(),
                () -> producer.acknowledged().size() > acknowledged);
        cluster.await(
                () -> "a committed transaction " + when + ": " + transformer.failures(),
                () -> transformer.commits() > commits);
        cluster.await(
                () -> "an accepted record " + when + ": " + workers.problems(),
                () -> workers.confirmed().size() > accepted);
    }

    /** Stops the clients, and checks that nothing is lost or repeated. */
    public void check() {
        producer.close();
        var records = new RecordCheck(List.of(producer), orders.values());
        cluster.await(
                "the reader has all records",
                () -> records.readAll() || !orders.problems().isEmpty());
        cluster.await(
                () -> "all records are copied: " + transformer.failures(),
                () -> count(copies) >= count(orders) || !copies.problems().isEmpty());
        cluster.await(
                () -> "the share group has got all records: " + workers.problems(),
                () -> workers.delivered().containsAll(producer.sent()));
        close();
        assertEquals(
                List.of(),
                Stream.of(producer.failures(), orders.problems(), copies.problems())
                        .flatMap(Queue::stream)
                        .toList());
        assertEquals(List.of(), records.problems());
        assertEquals(List.of(), workers.problems());
        assertTrue(orders.values().equals(copies.values()), "the committed copies differ from the records");
        Segments.awaitIdentical(cluster, ORDERS, PARTITIONS);
        Segments.awaitIdentical(cluster, COPIES, PARTITIONS);
    }

    private static int count(FollowingReader reader) {
        return reader.values().stream().mapToInt(List::size).sum();
    }

    @Override
    public void close() {
        Stream.<Runnable>of(producer::close, transformer::close, workers::close, orders::close, copies::close)
                .forEach(Runnable::run);
    }
}
