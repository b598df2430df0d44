package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.harness.Polling;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.SmallDisks;
import io.takhin.testing.Tally;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Daemons in separate processes, real Kafka clients, and faults at random moments. {@code -Dtakhin.seed} determines the
 * order of the faults, {@code -Dtakhin.faults} their number (by default one of each kind) and {@code -Dtakhin.nodes}
 * the number of nodes. {@code -Dtakhin.kinds} is a list of {@link Faults.Kind}, or {@code all}.
 * {@code -Dtakhin.requestTimeout} is the request.timeout.ms of the last producer. With {@code -Dtakhin.large=true},
 * records have 20 KiB. {@code -Dtakhin.duration} continues the faults for that time, and {@code -Dtakhin.linger} is the
 * linger.ms of the producers, of which a higher one needs less CPU time. Writes the table for bench/README.md to
 * target/faults.md.
 */
@ExtendWith(OneAtATime.class)
@Tag("long")
class ClusterFaultsIT {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int FAULTS = Integer.getInteger("takhin.faults", kinds().size());
    private static final int NODES = Integer.getInteger("takhin.nodes", 3);
    private static final int REQUEST_TIMEOUT_MS = Integer.getInteger("takhin.requestTimeout", 10_000);
    private static final int DISK_MIB = 1024;
    private static final Path TABLE = Path.of("target", "faults.md");
    private static final Duration DURATION = Duration.parse(System.getProperty("takhin.duration", "PT20S"));
    private static final Path STALLS = Path.of("target", "stalls");
    private static final int PARTITIONS = 3;
    private static final int PRODUCERS = 3;
    private static final String TOPIC = "orders";

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void keepsEachAcknowledgedRecordOnceAndInOrder() throws Exception {
        var kinds = kinds();
        try (var disks = new SmallDisks();
                var cluster = start(disks, kinds.contains(Faults.Kind.FULL_DISK))) {
            // Given
            create(cluster, TOPIC, PARTITIONS);
            create(cluster, "register", 1);
            var producers = new ArrayList<NumberedProducer>();
            var done = new ArrayList<String>();
            var othersPausesMs = new TreeMap<String, List<Long>>();
            var lastPausesMs = new TreeMap<String, List<Long>>();
            var reader = new FollowingReader(TOPIC, PARTITIONS, cluster.bootstrap());
            var register = new MetadataRegister(cluster, "register");
            var records = new RecordCheck(producers, reader.values());
            try (reader;
                    register;
                    var delayed = new DelayedEndTxn(cluster, NODES)) {
                for (int i = 0; i < PRODUCERS - 1; i++) {
                    producers.add(producer("p" + i, cluster, 10_000));
                }
                var last = producer("last", cluster, REQUEST_TIMEOUT_MS);
                producers.add(last);
                for (var each : producers) {
                    cluster.await(
                            "all producers have started",
                            () -> !each.acknowledged().isEmpty());
                }

                // When
                var faults = new Faults(cluster, TOPIC, SEED, kinds);
                takeLongestGapMs(producers);
                long end = System.nanoTime()
                        + Duration.parse(System.getProperty("takhin.duration", "PT0S"))
                                .toNanos();
                for (int i = 0; i < FAULTS || System.nanoTime() - end < 0; i++) {
                    done.add(faults.next());
                    progress(producers, done);
                    var kind = done.get(i).substring(0, done.get(i).indexOf(' '));
                    long lastMs = last.takeLongestGapMs();
                    long othersMs = takeLongestGapMs(producers);
                    lastPausesMs.computeIfAbsent(kind, _ -> new ArrayList<>()).add(lastMs);
                    othersPausesMs.computeIfAbsent(kind, _ -> new ArrayList<>()).add(othersMs);
                    done.set(i, done.get(i) + " gaps=" + othersMs + "ms," + lastMs + "ms");
                }
                producers.forEach(NumberedProducer::close);
                System.out.println("seed " + SEED + ", " + delayed.check());
                cluster.await(
                        "the reader has it all",
                        () -> records.readAll() || !reader.problems().isEmpty());
            }

            // Then
            assertEquals(List.of(), List.copyOf(reader.problems()), () -> what(done));
            assertEquals(List.of(), records.problems(), () -> what(done));
            assertEquals(List.of(), register.history().problems(), () -> what(done));
            assertNoRepair(cluster);
            assertTrue(register.history().reads() > 0, "nothing was read from the register");
            Segments.awaitIdentical(cluster, TOPIC, PARTITIONS);
            for (int id : cluster.ids()) {
                assertEquals(143, cluster.terminate(id));
            }
            Segments.awaitIdentical(cluster, TOPIC, PARTITIONS);
            System.out.println(
                    what(done) + ": " + records + ", " + register.history().reads() + " reads and "
                            + register.history().acknowledgedWrites() + " writes of the register");
            Tally.print(done.size(), records.acknowledged());
            var table = table(othersPausesMs, lastPausesMs);
            System.out.print(table);
            Files.createDirectories(TABLE.getParent());
            Files.writeString(TABLE, table + what(done) + "\n");
        }
    }

    /**
     * Five nodes, whose data groups are split and moved all the time. Faults follow each other for
     * {@code -Dtakhin.duration}, such as PT1H. Prints the longest stalls, and writes them to target/stalls with what
     * happened meanwhile.
     */
    @Test
    @Timeout(value = 24, unit = TimeUnit.HOURS)
    void losesAndDoublesNothingWhileDataGroupsSplitAndMove() throws Exception {
        System.out.println("seed " + SEED + ", logs in " + directory);
        var stalls = new Stalls();
        var settings = Map.of(
                "TAKHIN_RAFT_DATA_GROUPS",
                "1",
                "TAKHIN_STORAGE_CLEANER_INTERVAL",
                "5s",
                // Otherwise most partitions that are split off and moved would be empty ones of the coordinators.
                "TAKHIN_GROUPS_OFFSETS_PARTITIONS",
                "2",
                "TAKHIN_TRANSACTIONS_PARTITIONS",
                "2");
        try (var cluster = ProcessCluster.startWithLinks(directory, 3, settings);
                var clients = new MixedClients(cluster, REQUEST_TIMEOUT_MS, stalls);
                var delayed = new DelayedEndTxn(cluster, 3)) {
            // Given
            clients.awaitProgress("at the start");
            var betweenFaults = new ReentrantLock(true);
            var changes = new PlacementChanges(
                    cluster, MixedClients.TOPICS, MixedClients.PARTITIONS, SEED, stalls, betweenFaults);

            // When: the first fault is always a cut link, so that a short run has one
            var first = new Faults(cluster, MixedClients.ORDERS, SEED, Set.of(Faults.Kind.CUT_LEADERS));
            var others = new Faults(cluster, MixedClients.ORDERS, SEED, kinds());
            long end = System.nanoTime() + DURATION.toNanos();
            int injected = 0;
            for (var faults = first; System.nanoTime() - end < 0; faults = others) {
                betweenFaults.lock();
                try {
                    new ObservedFault(cluster, clients, stalls).inject(faults);
                } finally {
                    betweenFaults.unlock();
                }
                injected++;
                changes.check();
            }
            changes.close();

            // Then
            System.out.println("seed " + SEED + ", " + changes + "; " + clients.check() + "; " + delayed.check());
            try (var admin = cluster.client(1)) {
                cluster.await(
                        () -> "a healthy cluster: " + health(admin),
                        () -> health(admin).problems().isEmpty());
                var verified =
                        admin.call(AdminMethods.CLUSTER_VERIFY, new ClusterVerify.Request(), Polling.FAST.timeout());
                assertTrue(verified.identical(), verified::toString);
                assertTrue(verified.groups().size() > 2, "the data group was not split");
            }
            assertNoRepair(cluster);
            Tally.print(injected, clients.acknowledged());
        } finally {
            System.out.print(stalls.table());
            stalls.write("seed " + SEED, directory, STALLS);
        }
    }

    private static NumberedProducer producer(String name, ProcessCluster cluster, int requestTimeoutMs) {
        return new NumberedProducer(
                name,
                TOPIC,
                PARTITIONS,
                cluster.bootstrap(),
                Map.of("request.timeout.ms", requestTimeoutMs),
                Boolean.getBoolean("takhin.large") ? NumberedProducer.Load.LARGE : NumberedProducer.Load.DEFAULT);
    }

    /**
     * No fault damages a partition log, so a repair would be a false alarm. Restarts have cleared it from the health.
     */
    private static void assertNoRepair(ProcessCluster cluster) {
        for (int id : cluster.ids()) {
            assertEquals(List.of(), cluster.repairs(id), "node " + id);
        }
    }

    private static Health health(HttpAdminClient admin) {
        return admin.call(AdminMethods.HEALTH, new Health.Request(), Polling.FAST.timeout());
    }

    /** One fault. All clients must continue after it, and while a single link is cut. */
    private static final class ObservedFault implements Faults.Observer {

        private static final long STACKS_AFTER_S = 8;

        private final ProcessCluster cluster;
        private final MixedClients clients;
        private final Stalls stalls;
        private long repairedNanos;

        ObservedFault(ProcessCluster cluster, MixedClients clients, Stalls stalls) {
            this.cluster = cluster;
            this.clients = clients;
            this.stalls = stalls;
        }

        void inject(Faults faults) throws IOException, InterruptedException {
            var what = faults.next(this);
            stalls.waited("nodes", "all to be ready", repairedNanos);
            stalls.recovered();
            awaitProgress("after " + what);
        }

        private void awaitProgress(String when) {
            var stacks = CompletableFuture.runAsync(
                    this::dumpThreads, CompletableFuture.delayedExecutor(STACKS_AFTER_S, TimeUnit.SECONDS));
            clients.awaitProgress(when);
            stacks.cancel(false);
        }

        private void dumpThreads() {
            stalls.event("the nodes write their stacks to the files node-*.out");
            try {
                cluster.dumpThreads();
            } catch (IOException | InterruptedException e) {
                stalls.event("the stacks were not written: " + e);
            }
        }

        @Override
        public void began(Faults.Kind kind, String what) {
            stalls.fault(kind, what);
        }

        @Override
        public void whileCut(int one, int other) {
            awaitProgress("while nodes " + one + " and " + other + " are disconnected");
            for (int id : List.of(one, other)) {
                long since = System.nanoTime();
                cluster.await("node " + id + " has the offsets of all partitions", () -> describes(id));
                stalls.waited("commands", "topic describe at node " + id, since);
            }
            try (var admin = cluster.client(one)) {
                cluster.await(
                        () -> "the health names the link: " + health(admin),
                        () -> health(admin).problems().stream()
                                .anyMatch(reason -> reason.code().equals("link-down")
                                        && reason.message()
                                                .startsWith("node " + other + ": it reaches node " + one + " only")));
            }
        }

        /** This needs the metadata leader, and the leaders of the partitions that have no replica on the node. */
        private boolean describes(int id) {
            try (var admin = cluster.client(id)) {
                return admin
                        .call(
                                AdminMethods.TOPIC_DESCRIBE,
                                new TopicDescribe.Request(MixedClients.ORDERS),
                                Duration.ofSeconds(10))
                        .partitions()
                        .stream()
                        .allMatch(partition -> partition.leader() != null && partition.endOffset() > 0);
            } catch (TakhinException e) {
                return false;
            }
        }

        @Override
        public void repaired() {
            repairedNanos = System.nanoTime();
            stalls.event("the fault is over");
        }
    }

    private static Set<Faults.Kind> kinds() {
        var names = System.getProperty("takhin.kinds", "");
        return names.isEmpty()
                ? EnumSet.complementOf(EnumSet.of(Faults.Kind.FULL_DISK))
                : names.equals("all")
                        ? EnumSet.allOf(Faults.Kind.class)
                        : Arrays.stream(names.split(","))
                                .map(Faults.Kind::valueOf)
                                .collect(Collectors.toCollection(() -> EnumSet.noneOf(Faults.Kind.class)));
    }

    private ProcessCluster start(SmallDisks disks, boolean withDisks) throws IOException {
        for (int id = 1; id <= NODES && withDisks; id++) {
            assumeTrue(
                    disks.mount(ProcessCluster.data(directory, id), DISK_MIB), "FULL_DISK needs a user who may mount");
        }
        return ProcessCluster.startWithLinks(directory, NODES);
    }

    /**
     * The rows of the table in bench/README.md: kind of fault, how often, longest wait as median and maximum, and the
     * maximum of the last producer.
     */
    private static String table(Map<String, List<Long>> othersPausesMs, Map<String, List<Long>> lastPausesMs) {
        var rows = new StringBuilder();
        othersPausesMs.forEach((kind, all) -> {
            var sorted = all.stream().sorted().toList();
            rows.append("| %s | %d | %.1f | %.1f | %.1f |%n"
                    .formatted(
                            kind,
                            sorted.size(),
                            sorted.get(sorted.size() / 2) / 1000.0,
                            sorted.getLast() / 1000.0,
                            Collections.max(lastPausesMs.get(kind)) / 1000.0));
        });
        return rows.toString();
    }

    /** The longest time between two acknowledgements of any producer since the last call. */
    private static long takeLongestGapMs(List<NumberedProducer> producers) {
        return producers.stream()
                .mapToLong(NumberedProducer::takeLongestGapMs)
                .max()
                .orElseThrow();
    }

    private static void create(ProcessCluster cluster, String topic, int partitions) {
        cluster.createTopic(topic, partitions, NODES, Map.of());
    }

    /** Waits until every producer continues after a fault. */
    private static void progress(List<NumberedProducer> producers, List<String> done) {
        for (var producer : producers) {
            int before = producer.acknowledged().size();
            Polling.FAST.await(
                    "an acknowledgement after " + what(done),
                    () -> producer.acknowledged().size() > before);
        }
    }

    private static String what(List<String> done) {
        return "seed " + SEED + ", " + NODES + " nodes, " + done;
    }
}
