package io.takhin.daemon.resilience;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.ClusterInfo;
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
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Injects faults into a cluster in an order that a seed determines, and repairs each. */
final class Faults {

    private static final Logger LOG = LoggerFactory.getLogger(Faults.class);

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
                elapse(longer);
            }
            case ISOLATE_ANY -> {
                cluster.links().isolate(any);
                elapse(longer);
            }
            case CUT_LINK -> cut(any, other, longer, observer);
            case CUT_LEADERS ->
                cut(leader, metadata != leader ? metadata : any != leader ? any : other, longer, observer);
            case PARTITION -> {
                cluster.links().separate(Set.of(any, other));
                elapse(longer);
            }
            case TERMINATE_LEADER -> terminated(leader);
            case TERMINATE_ANY -> terminated(any);
            case TRANSFER -> transfer(ids.get((ids.indexOf(leader) + 1) % ids.size()));
            case FULL_DISK -> {
                SmallDisks.fill(cluster.data(leader), NodeSetup.FREE_RESERVE_BYTES / 2);
                elapse(longer);
                SmallDisks.empty(cluster.data(leader));
            }
            case KILL_ALL -> {
                for (int id : ids) {
                    cluster.kill(id);
                }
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
        elapse(forMs);
        observer.whileCut(one, other);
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
        cluster.kill(id);
        elapse(forMs);
        cluster.start(id);
    }

    /** Damages one file in each directory outside {@code logs}; in a Raft log, mostly the open segment. */
    private void damaged(int id) throws IOException, InterruptedException {
        cluster.kill(id);
        // The number of files depends on the timing, and must not change the later faults.
        var choices = new Random(random.nextLong());
        var faults = List.of(FileFault.DELETED, FileFault.EMPTIED, FileFault.CUT, FileFault.ZEROED, FileFault.FLIPPED);
        for (var files : filesByDirectory(cluster.data(id))) {
            var file = files.stream()
                    .filter(each -> each.toString().contains("log_inprogress_") && choices.nextBoolean())
                    .findFirst()
                    .orElse(files.get(choices.nextInt(files.size())));
            var fault = faults.get(choices.nextInt(faults.size()));
            if (Files.size(file) > 0) {
                System.out.println(fault + " " + file);
                fault.apply(file, file, file, choices);
            }
        }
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
        cluster.terminate(id);
        cluster.start(id);
    }

    private void transfer(int to) {
        try (var admin = cluster.client(to)) {
            admin.call(
                    AdminMethods.LEADER_TRANSFER,
                    new LeaderTransfer.Request(String.valueOf(to), false),
                    Duration.ofSeconds(30));
        } catch (TakhinException e) {
            // Refused while the nodes have not seen each other since the last fault.
            LOG.atInfo().setCause(e).log("Leadership was not transferred");
        }
    }

    private void paused(int id, long forMs) throws IOException, InterruptedException {
        cluster.signal(id, "STOP");
        elapse(forMs);
        cluster.signal(id, "CONT");
    }

    /** The leader of the first partition, or another node if nobody says. */
    private int leader(int otherwise) {
        try (var admin = cluster.client(otherwise)) {
            var leader = admin.call(
                            AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(topic), Duration.ofSeconds(3))
                    .partitions()
                    .getFirst()
                    .leader();
            return member(leader, otherwise);
        } catch (TakhinException e) {
            return otherwise;
        }
    }

    private int metadataLeader(int otherwise) {
        try (var admin = cluster.client(otherwise)) {
            return member(
                    admin.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), Duration.ofSeconds(3))
                            .leader(),
                    otherwise);
        } catch (TakhinException e) {
            return otherwise;
        }
    }

    /** A node that is being added or removed can lead as well, but must not be restarted. */
    private int member(@Nullable String id, int otherwise) {
        return id != null && cluster.ids().contains(Integer.parseInt(id)) ? Integer.parseInt(id) : otherwise;
    }

    /** Time in which the cluster works; nothing is to be waited for. */
    static void elapse(long ms) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(ms);
        while (System.nanoTime() < end) {
            LockSupport.parkNanos(end - System.nanoTime());
        }
    }
}
