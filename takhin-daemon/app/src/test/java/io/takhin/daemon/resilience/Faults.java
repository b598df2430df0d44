package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.app.FileFault;
import io.takhin.daemon.harness.NodeSetup;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.SmallDisks;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Injects faults into a cluster in an order that a seed determines, and repairs each. A fault that does not happen
 * fails the test.
 */
final class Faults {

    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);
    private static final Duration BRIEFLY = Duration.ofSeconds(3);

    private final ProcessCluster cluster;
    private final String topic;
    private final Random random;
    private final Set<Kind> all;
    private final List<Kind> kinds = new ArrayList<>();

    /** Faults of all kinds that need no disks of their own. */
    Faults(ProcessCluster cluster, String topic, long seed) {
        this(cluster, topic, seed, EnumSet.complementOf(EnumSet.of(Kind.FULL_DISK)));
    }

    Faults(ProcessCluster cluster, String topic, long seed, Set<Kind> kinds) {
        this.all = kinds;
        this.cluster = cluster;
        this.topic = topic;
        this.random = new Random(seed);
    }

    /** A kind of fault. Leader means the leader of the topic's first partition. */
    enum Kind {
        KILL_LEADER,
        KILL_ANY,
        PAUSE_LEADER,
        PAUSE_ANY,
        ISOLATE_LEADER,
        ISOLATE_ANY,
        CUT_LINK,
        /** The link between the leader and the metadata leader is cut, or another link of a node that is both. */
        CUT_LEADERS,
        /** Two nodes are disconnected from the others, but not from each other. */
        PARTITION,
        TERMINATE_LEADER,
        TERMINATE_ANY,
        /** All leadership is transferred to another node. */
        TRANSFER,
        /** The free space on the leader's disk falls below the reserve; needs a disk for each node. */
        FULL_DISK,
        KILL_ALL,
        /** The leader is killed, and returns with damaged Raft logs, snapshots and state files. */
        DAMAGE_LEADER,
        DAMAGE_ANY
    }

    /** Follows the faults, on the thread that injects them. */
    interface Observer {

        /** A fault begins; {@code what} names its nodes. */
        default void began(Kind kind, String what) {}

        /** The link between two nodes has been cut for a while, and stays cut until this returns. */
        default void whileCut(int one, int other) {}

        /** All links work and all processes run again, but nodes may not be ready yet. */
        default void repaired() {}
    }

    /** Injects the next fault, waits until it is over and all nodes are ready; returns what it was. */
    String next() throws IOException, InterruptedException {
        return next(new Observer() {});
    }

    /** The same with an observer. */
    String next(Observer observer) throws IOException, InterruptedException {
        elapse(random.nextLong(500, 2000));
        if (kinds.isEmpty()) {
            // Each as often as any other.
            kinds.addAll(all);
            Collections.shuffle(kinds, random);
        }
        var kind = kinds.removeLast();
        var ids = List.copyOf(cluster.ids());
        int any = ids.get(random.nextInt(ids.size()));
        int other = ids.get((ids.indexOf(any) + random.nextInt(1, ids.size())) % ids.size());
        long briefly = random.nextLong(2000);
        long longer = random.nextLong(1000, 5000);
        int leader = leader(any);
        int metadata = metadataLeader(any);
        var what = kind + " any=" + any + " other=" + other + " leader=" + leader + " metadata=" + metadata;
        observer.began(kind, what);
        switch (kind) {
            case KILL_LEADER -> killed(leader, briefly);
            case KILL_ANY -> killed(any, briefly);
            case DAMAGE_LEADER -> damaged(leader);
            case DAMAGE_ANY -> damaged(any);
            case PAUSE_LEADER -> paused(leader, longer);
            case PAUSE_ANY -> paused(any, longer);
            case ISOLATE_LEADER -> {
                cluster.links().isolate(leader);
                keepCut(longer);
            }
            case ISOLATE_ANY -> {
                cluster.links().isolate(any);
                keepCut(longer);
            }
            case CUT_LINK -> cut(any, other, longer, observer);
            case CUT_LEADERS ->
                cut(leader, metadata != leader ? metadata : any != leader ? any : other, longer, observer);
            case PARTITION -> {
                cluster.links().separate(Set.of(any, other));
                keepCut(longer);
            }
            case TERMINATE_LEADER -> terminated(leader);
            case TERMINATE_ANY -> terminated(any);
            case TRANSFER -> transfer(ids, leader);
            case FULL_DISK -> {
                SmallDisks.fill(cluster.data(leader), NodeSetup.FREE_RESERVE_BYTES / 2);
                elapse(longer);
                cluster.await("node " + leader + " notices its full disk", () -> reportsFullDisk(leader));
                SmallDisks.empty(cluster.data(leader));
            }
            case KILL_ALL -> {
                ids.forEach(this::kill);
                ids.forEach(cluster::start);
            }
        }
        cluster.links().heal();
        observer.repaired();
        cluster.awaitReady();
        if (kind == Kind.DAMAGE_LEADER || kind == Kind.DAMAGE_ANY) {
            acknowledge(kind == Kind.DAMAGE_LEADER ? leader : any);
        }
        return what;
    }

    private void cut(int one, int other, long forMs, Observer observer) {
        cluster.links().cut(one, other);
        keepCut(forMs);
        observer.whileCut(one, other);
    }

    private void keepCut(long forMs) {
        elapse(forMs);
        cluster.await("a message that the cut links hold back", cluster.links()::hasHeldBack);
    }

    /** A node that had crashed by itself would otherwise be restarted unnoticed. */
    private void kill(int id) {
        cluster.kill(id);
        assertEquals(137, cluster.exit(id), () -> "node " + id + " had exited:\n" + cluster.tail(id));
    }

    private boolean reportsFullDisk(int id) {
        return cluster.health(id).reasons().stream().map(Health.Reason::code).anyMatch("storage-full"::equals);
    }

    /** Kills the leader of the topic's first partition and starts it again; returns which it was. */
    String killLeader() throws InterruptedException {
        elapse(random.nextLong(500, 2000));
        var ids = List.copyOf(cluster.ids());
        int leader = leader(ids.get(random.nextInt(ids.size())));
        killed(leader, random.nextLong(2000));
        cluster.awaitReady();
        return "KILL_LEADER " + leader;
    }

    private void killed(int id, long forMs) throws InterruptedException {
        kill(id);
        elapse(forMs);
        cluster.start(id);
    }

    /** Damages one file in each directory outside {@code logs}; in a Raft log, mostly the open segment. */
    private void damaged(int id) throws IOException, InterruptedException {
        kill(id);
        // The number of files depends on the timing, and must not change the later faults.
        var choices = new Random(random.nextLong());
        var faults = List.of(FileFault.DELETED, FileFault.EMPTIED, FileFault.CUT, FileFault.ZEROED, FileFault.FLIPPED);
        int damaged = 0;
        for (var files : filesByDirectory(cluster.data(id))) {
            var file = files.stream()
                    .filter(each -> each.toString().contains("log_inprogress_") && choices.nextBoolean())
                    .findFirst()
                    .orElse(files.get(choices.nextInt(files.size())));
            var fault = faults.get(choices.nextInt(faults.size()));
            if (Files.size(file) > 0) {
                System.out.println(fault + " " + file);
                fault.apply(file, file, file, choices);
                damaged++;
            }
        }
        assertTrue(damaged > 0, "no file was damaged");
        cluster.start(id);
    }

    private static Collection<List<Path>> filesByDirectory(Path data) throws IOException {
        try (var paths = Files.walk(data)) {
            return paths.filter(path -> Files.isRegularFile(path) && !path.startsWith(data.resolve("logs")))
                    .sorted()
                    .collect(Collectors.groupingBy(Path::getParent, TreeMap::new, Collectors.toList()))
                    .values();
        }
    }

    private void acknowledge(int id) {
        cluster.call(id, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null), Duration.ofSeconds(30));
    }

    private void terminated(int id) throws IOException, InterruptedException {
        assertEquals(143, cluster.terminate(id), () -> cluster.tail(id));
        cluster.start(id);
    }

    /** Tries the nodes after the leader in turn, because a node that is drained or being removed refuses. */
    private void transfer(List<Integer> ids, int leader) {
        var order = new ArrayList<>(ids);
        Collections.rotate(order, -ids.indexOf(leader) - 1);
        cluster.await("a transfer of leadership", () -> order.stream().anyMatch(this::transfersTo));
    }

    private boolean transfersTo(int to) {
        try (var admin = cluster.client(to)) {
            return admin.call(
                            AdminMethods.LEADER_TRANSFER,
                            new LeaderTransfer.Request(String.valueOf(to), false),
                            Duration.ofSeconds(30))
                    .changed();
        } catch (TakhinException e) {
            // Refused while the nodes have not seen each other since the last fault.
            LOG.atInfo().setCause(e).log("Leadership was not transferred");
            return false;
        }
    }

    private void paused(int id, long forMs) throws IOException, InterruptedException {
        assertTrue(cluster.signal(id, "STOP"), () -> "node " + id + " had exited:\n" + cluster.tail(id));
        elapse(forMs);
        cluster.signal(id, "CONT");
    }

    /** The leader of the first partition, as a node knows it. */
    private int leader(int asked) {
        var request = new TopicDescribe.Request(topic);
        return awaitLeader(
                asked,
                () -> cluster.call(asked, AdminMethods.TOPIC_DESCRIBE, request, BRIEFLY)
                        .partitions()
                        .getFirst()
                        .leader());
    }

    private int metadataLeader(int asked) {
        return awaitLeader(
                asked,
                () -> cluster.call(asked, AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), BRIEFLY)
                        .leader());
    }

    /** A fault of a leader must hit one, so this waits for the end of an election. */
    private int awaitLeader(int asked, Supplier<@Nullable String> query) {
        var leader = new AtomicReference<String>();
        cluster.await("a leader that node " + asked + " knows", () -> {
            try {
                leader.set(query.get());
            } catch (TakhinException e) {
                LOG.atInfo().setCause(e).log("A node does not know the leader");
            }
            return leader.get() != null;
        });
        return member(leader.get(), asked);
    }

    /** A node that is being added or removed can lead as well, but must not be restarted. */
    private int member(String id, int otherwise) {
        return cluster.ids().contains(Integer.parseInt(id)) ? Integer.parseInt(id) : otherwise;
    }

    /** Time in which the cluster works; nothing is to be waited for. */
    static void elapse(long ms) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
