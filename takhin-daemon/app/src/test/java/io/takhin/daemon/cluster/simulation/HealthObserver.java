package io.takhin.daemon.cluster.simulation;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.PlacementMachine;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks the third invariant, at all times and on every node: {@code health} is green exactly when every partition can
 * be written, can be read committed, and has its replicas. Nodes need time to notice a change, so a report is wrong
 * only if the opposite has been true for {@link #NOTICE_MS}. Red is also right while a member or a link is down, even
 * if no partition needs it.
 */
final class HealthObserver {

    /** Twice the time after which a silent node counts as unreachable, and time for an election. */
    static final long NOTICE_MS = 8_000;

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A partition whose last records were served longer ago has missed at least one. */
    private static final long SERVED_MS_MAX = 2_500;

    private final SimulatedCluster cluster;
    private final Clients clients;
    private final EventLoop loop;

    /** When each partition was last seen with all its replicas. */
    private final Map<PartitionId, Long> replicatedMs = new HashMap<>();

    /** When something was last seen to be wrong. */
    private long faultyMs;

    private long incidentMs;

    HealthObserver(SimulatedCluster cluster, Clients clients) {
        this.cluster = cluster;
        this.clients = clients;
        this.loop = cluster.loop();
    }

    void start() {
        cluster.outside().every(INTERVAL, () -> {
            observe();
            var serving = cluster.machines(SimulatedMachine::isServing);
            if (!serving.isEmpty()) {
                var machine = loop.any(serving);
                machine.process().start(() -> check(machine));
            }
        });
    }

    /** Notes a fault that may be over before the next observation. */
    void disturbed() {
        incidentMs = loop.nowMs();
        faultyMs = incidentMs;
    }

    private void observe() {
        boolean faulty = !cluster.network().isHealthy()
                || cluster.leader(cluster.metadataGroup()).isEmpty()
                || cluster.members().stream()
                        .anyMatch(
                                member -> !member.isServing() || !member.disk().isValid());
        int hosts = cluster.voters().size();
        faulty |= cluster.hosts() < Math.min(hosts, PlacementMachine.REPLICAS);
        for (var topic : cluster.metadata().topics()) {
            for (var partition : topic.partitions().toList()) {
                boolean replicated = replicas(partition) >= Math.min(topic.replicationFactor(), hosts);
                if (replicated || !replicatedMs.containsKey(partition)) {
                    replicatedMs.put(partition, loop.nowMs());
                }
                faulty |= !replicated || loop.nowMs() - clients.servedMs(partition) > SERVED_MS_MAX;
            }
        }
        if (faulty) {
            faultyMs = loop.nowMs();
        }
    }

    /** The number of voters that receive a partition's records from its leader and have its log online. */
    private long replicas(PartitionId partition) {
        var group = cluster.dataGroup(cluster.groupOf(partition).orElseThrow());
        return cluster.leader(group).stream()
                .flatMap(leader -> leader.log.configuration().allVoters().stream()
                        .map(voter -> cluster.machine(voter.id()))
                        .filter(machine ->
                                machine.isActive() && cluster.network().connects(leader.id(), machine.id())))
                .filter(machine ->
                        machine.replica(group).isPresent() && machine.disk().has(partition))
                .filter(machine -> machine.backend().offlineReplicas().stream()
                        .noneMatch(offline -> offline.partition().equals(partition)))
                .count();
    }

    private void check(SimulatedMachine machine) {
        long askedMs = loop.nowMs();
        var health = machine.health();
        checkShortage(machine, health);
        cluster.count(health.healthy() ? "green reports" : "red reports");
        if (!health.healthy()) {
            checkRed(machine, askedMs);
        } else {
            // A partition that has just become available has not been written to yet.
            cluster.outside().schedule(Duration.ofMillis(SERVED_MS_MAX), () -> checkGreen(machine, askedMs));
        }
    }

    /** A cluster with too few voters for a topic is healthy, but has to warn. */
    private void checkShortage(SimulatedMachine machine, Health health) {
        int voters = cluster.voters().size();
        loop.check(
                !health.healthy()
                        || loop.nowMs() - faultyMs < NOTICE_MS
                        || cluster.metadata().topics().stream().allMatch(topic -> topic.replicationFactor() <= voters)
                        || (health.warnings() != null
                                && health.warnings().stream().anyMatch(warning -> warning.is(Problem.TOO_FEW_NODES))),
                () -> "health on node " + machine.id() + " does not say that nodes are missing");
    }

    /** Red is wrong if it outlasts an election, which a new data group needs before it gets partitions. */
    private void checkRed(SimulatedMachine machine, long askedMs) {
        if (askedMs - faultyMs >= NOTICE_MS) {
            machine.process().pass(Duration.ofMillis(SERVED_MS_MAX));
            var again = machine.health();
            loop.check(
                    again.healthy() || askedMs - faultyMs < NOTICE_MS,
                    () -> "health is red on node " + machine.id() + " although nothing is wrong: " + again.reasons());
        }
    }

    private void checkGreen(SimulatedMachine machine, long askedMs) {
        if (incidentMs >= askedMs) {
            return;
        }
        for (var partition : cluster.partitions()) {
            loop.check(
                    askedMs - clients.servedMs(partition) < NOTICE_MS,
                    () -> "health is green on node " + machine.id() + " although " + cluster.name(partition)
                            + " can't be written and read");
            loop.check(
                    askedMs - replicatedMs.getOrDefault(partition, askedMs) < NOTICE_MS,
                    () -> "health is green on node " + machine.id() + " although " + cluster.name(partition)
                            + " lacks replicas");
        }
    }
}
