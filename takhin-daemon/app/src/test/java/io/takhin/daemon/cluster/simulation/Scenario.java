package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.NewTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The life of one cluster. It is formed and grows. Then, a few times, several faults and commands overlap, the faults
 * stop, and the {@link Operator} comes, before or after {@code raft.replaceAfter}.
 */
final class Scenario {

    private static final int ROUNDS = 2;
    private static final int NODES_MAX = 7;
    private static final int TOPICS_MAX = 5;
    private static final int HANDOVER_POLLS_MAX = 150;
    private static final int FENCING_POLLS_MAX = 600;

    /** The racks of the nodes, repeated for further nodes. */
    private static final List<List<String>> LAYOUTS =
            List.of(List.of(""), List.of("a", "b", "c"), List.of("a", "b"), List.of("a", "b", "c", "a", "a"));

    private final SimulatedCluster cluster;
    private final EventLoop loop;
    private final Random random;
    private final Clients clients;
    private final Readers readers;
    private final HealthObserver observer;
    private final Commands commands;
    private final Operator operator;
    private final List<String> layout;

    /** The replication factors of new topics. Each needs its own data groups, so a cluster uses only some. */
    private final List<Integer> factors;

    private final List<CompletableFuture<Void>> runningCommands = new ArrayList<>();

    /** The machines that {@code remove-server} was started for. */
    private final Set<SimulatedMachine> leaving = new HashSet<>();

    /** The machines that were lost since the last repair. */
    private final List<SimulatedMachine> lostMachines = new ArrayList<>();

    private int topics;

    Scenario(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.loop = cluster.loop();
        this.random = loop.random();
        this.clients = new Clients(cluster);
        this.readers = new Readers(cluster);
        this.observer = new HealthObserver(cluster, clients);
        this.commands = new Commands(cluster);
        this.layout = loop.any(LAYOUTS);
        this.factors = List.of(3, loop.any(List.of(1, 2)), loop.any(List.of(1, 2, 3, 4, 5)));
        this.operator = new Operator(
                cluster,
                commands,
                observer,
                () -> rack(cluster.machines(_ -> true).size()),
                machine -> lose(List.of(machine)));
    }

    private String rack(int number) {
        return layout.get(number % layout.size());
    }

    /** Runs the whole life, or its beginning up to a virtual time; throws if an invariant is violated. */
    void run(Duration timeMax) {
        var ended = new AtomicBoolean();
        cluster.outside().start(() -> {
            form();
            for (int round = 0; round < ROUNDS; round++) {
                for (int incidents = 3 + random.nextInt(6); incidents > 0; incidents--) {
                    incident();
                    pass(loop.between(0, loop.any(List.of(100, 2_000, 6_000))));
                }
                endFaults();
                operator.repair();
                returnLostMachines();
                checkRecords();
            }
            ended.set(true);
        });
        loop.runUntil(() -> ended.get() || loop.nowMs() > timeMax.toMillis());
    }

    private void pass(Duration time) {
        cluster.outside().pass(time);
    }

    private void form() {
        int nodes = loop.any(List.of(1, 2, 3, 3, 3, 4, 5, 5, 5, 6, 7));
        cluster.form(IntStream.range(0, Math.min(nodes, loop.any(List.of(1, 3, nodes, nodes))))
                .mapToObj(this::rack)
                .toList());
        for (int seconds = 0; !cluster.machines(machine -> !machine.isServing()).isEmpty(); seconds++) {
            loop.check(seconds < 20, () -> "the cluster does not start");
            pass(Duration.ofSeconds(1));
        }
        clients.start();
        observer.disturbed();
        observer.start();
        cluster.watchDisks();
        createTopic(Math.min(3, cluster.members().size()));
        pass(loop.between(0, 3_000));
        runningCommands.add(CompletableFuture.runAsync(this::disturbNextHandover, cluster.outside()::start));
        runningCommands.add(CompletableFuture.runAsync(this::losePowerAfterSteps, cluster.outside()::start));
        for (int missing = nodes - cluster.members().size(); missing > 0; missing--) {
            observer.disturbed();
            operator.addNode();
        }
        observer.disturbed();
        createTopic();
        createTopic();
        pass(loop.between(0, 8_000));
    }

    private void incident() {
        readers.read();
        observer.disturbed();
        var machine = loop.any(cluster.members());
        int what = random.nextInt(100);
        if (random.nextInt(4) == 0) {
            runningCommands.add(CompletableFuture.runAsync(this::disturbNextHandover, cluster.outside()::start));
        }
        if (random.nextInt(4) == 0) {
            runningCommands.add(CompletableFuture.runAsync(this::losePowerAfterSteps, cluster.outside()::start));
        }
        if (what < 50) {
            fault(machine, what);
        } else {
            // Commands continue while the next incidents happen.
            runningCommands.add(
                    CompletableFuture.runAsync(() -> command(machine, what - 50), cluster.outside()::start));
        }
    }

    /** Lets a node lag or crash just when partitions change their data group, if they soon do. */
    private void disturbNextHandover() {
        for (int waited = 0; waited < HANDOVER_POLLS_MAX; waited++) {
            var child = cluster.metadata().control().placed().stream()
                    .filter(group -> group.source().isPresent())
                    .findFirst();
            if (child.isPresent()) {
                var machine = cluster.machine(loop.any(child.get().nodes()));
                if (random.nextInt(3) > 0) {
                    int group = random.nextInt(3) > 0
                            ? child.get().source().orElseThrow()
                            : child.get().group();
                    observer.disturbed();
                    note("lag in a handover", "data-" + group + " on " + machine.id());
                    long untilMs = loop.nowMs() + loop.between(1_000, 5_000).toMillis();
                    machine.replica(cluster.dataGroup(group)).ifPresent(raft -> raft.stalledUntilMs = untilMs);
                } else {
                    pass(loop.between(0, 1_000));
                    observer.disturbed();
                    cluster.count("faults in a handover");
                    fault(machine, random.nextInt(50));
                }
                return;
            }
            pass(Duration.ofMillis(50));
        }
    }

    /** Lets all nodes lose power soon after a step of a handover or a move, when the snapshots are behind. */
    private void losePowerAfterSteps() {
        var before = steps();
        for (int waited = 0; waited < 2 * HANDOVER_POLLS_MAX; waited++) {
            pass(Duration.ofMillis(50));
            var now = steps();
            if (!now.equals(before) && random.nextInt(4) == 0) {
                pass(loop.between(0, loop.any(List.of(100, 2_000))));
                observer.disturbed();
                note("power loss after a step", now);
                cluster.members().forEach(SimulatedMachine::losePower);
                cluster.members().forEach(SimulatedMachine::start);
                return;
            }
            before = now;
        }
    }

    /** Changes with each step of a handover or a move. */
    private List<?> steps() {
        var metadata = cluster.metadata();
        return metadata.control().placed().stream()
                .map(group -> List.of(
                        metadata.partitionsIn(group.group()),
                        cluster.leader(cluster.dataGroup(group.group()))
                                .map(leader ->
                                        leader.log.configuration().allVoters().size())
                                .orElse(0)))
                .toList();
    }

    private void note(String fault, Object where) {
        cluster.count(fault);
        loop.note(fault + ": " + where);
    }

    private void fault(SimulatedMachine machine, int what) {
        var others =
                cluster.members().stream().filter(member -> member != machine).toList();
        if (what < 8) {
            lose(List.of(machine));
        } else if (what < 16) {
            lose(
                    random.nextBoolean() && !machine.rack().isEmpty()
                            ? cluster.members().stream()
                                    .filter(member -> member.rack().equals(machine.rack()))
                                    .toList()
                            : some(machine, others));
        } else if (what < 20) {
            note("kill", machine.id());
            machine.kill();
        } else if (what < 24) {
            var hit = random.nextInt(4) == 0 ? cluster.members() : List.of(machine);
            note("power loss", hit.stream().map(SimulatedMachine::id).toList());
            hit.forEach(SimulatedMachine::losePower);
        } else if (what < 29) {
            cluster.members().forEach(SimulatedMachine::start);
        } else if (what < 33 && machine.isRunning()) {
            note("pause", machine.id());
            machine.process().pause();
        } else if (what < 38 && !others.isEmpty()) {
            var other = loop.any(others);
            note("cut link", machine.id() + " to " + other.id());
            cluster.network().cut(machine.id(), other.id());
        } else if (what < 41) {
            note("isolation", machine.id());
            others.forEach(other -> cluster.network().cut(machine.id(), other.id()));
        } else if (what < 44) {
            note("slow node", machine.id());
            cluster.network().slowDown(machine.id());
        } else if (what < 47) {
            note("failing disk", machine.id());
            machine.disk().setFailing(true);
        } else {
            heal();
        }
    }

    /** A machine and one of the others, or several. */
    private List<SimulatedMachine> some(SimulatedMachine machine, List<SimulatedMachine> others) {
        var shuffled = new ArrayList<>(others);
        Collections.shuffle(shuffled, random);
        int count = random.nextBoolean() ? 1 : cluster.members().size() / 2;
        return Stream.concat(Stream.of(machine), shuffled.stream().limit(count)).toList();
    }

    /** Destroys machines, unless no member would be left. */
    private void lose(List<SimulatedMachine> machines) {
        if (cluster.members().stream()
                .anyMatch(member -> member.wasMember()
                        && !member.isGone()
                        && !machines.contains(member)
                        && !leaving.contains(member))) {
            note("lost nodes", machines.stream().map(SimulatedMachine::id).toList());
            machines.stream().filter(machine -> !machine.isGone()).forEach(lostMachines::add);
            machines.forEach(SimulatedMachine::destroy);
            clients.noteLosses();
        }
    }

    /** Lets the lost machines return together. They must notice that they are out if they know one of the members. */
    private void returnLostMachines() {
        var members = cluster.members();
        var returning = lostMachines.stream()
                .filter(machine -> machine.raftLog(cluster.metadataGroup()).stream()
                        .anyMatch(log -> log.configuration().has(machine.id())
                                && members.stream()
                                        .anyMatch(member -> log.configuration().has(member.id()))))
                .toList();
        lostMachines.clear();
        if (returning.isEmpty()) {
            return;
        }
        note("returning nodes", returning.stream().map(SimulatedMachine::id).toList());
        returning.forEach(SimulatedMachine::boot);
        for (int polls = 0; returning.stream().anyMatch(SimulatedMachine::isRunning); polls++) {
            loop.check(polls < FENCING_POLLS_MAX, () -> "a lost node that has returned keeps running");
            loop.check(
                    returning.stream()
                            .noneMatch(machine -> machine.backend() != null
                                    && machine.backend().cluster().ready()),
                    () -> "a lost node that has returned is ready");
            pass(Duration.ofMillis(100));
        }
    }

    private boolean canSpare(List<SimulatedMachine> machines) {
        Predicate<SimulatedMachine> lost =
                machine -> machine.isGone() || machines.contains(machine) || leaving.contains(machine);
        return cluster.members().stream().filter(lost.negate()).count() >= 1
                && !cluster.lacksMajorityWithout(cluster.metadataGroup(), lost);
    }

    private void command(SimulatedMachine machine, int what) {
        var known = cluster.metadata().topicsByName();
        if (what < 9 || known.isEmpty()) {
            createTopic();
        } else if (what < 16) {
            commands.deleteTopic(loop.any(known).name());
        } else if (what < 19) {
            var topic = loop.any(known);
            commands.setPartitions(topic.name(), topic.partitionCount() + 1);
        } else if (what < 26) {
            if (cluster.members().size() < NODES_MAX) {
                operator.addNode();
            }
        } else if (what < 30) {
            if (canSpare(List.of(machine))) {
                leaving.add(machine);
                commands.removeServer(machine.id());
            }
        } else if (what < 33) {
            commands.drain(machine.id(), true);
        } else if (what < 36) {
            commands.balance(false, random.nextBoolean());
        } else if (what < 39) {
            commands.setDataGroups(1 + random.nextInt(5));
        } else if (what < 43) {
            commands.setReplicationFactor(loop.any(known).name(), loop.any(factors));
        } else {
            reassign(loop.any(known));
        }
    }

    private void createTopic() {
        createTopic(loop.any(factors));
    }

    private void createTopic(int replicas) {
        if (cluster.metadata().topics().size() < TOPICS_MAX) {
            boolean compacted = random.nextBoolean();
            var name =
                    (random.nextInt(3) == 0 ? Clients.LARGE : "small") + (compacted ? "_compacted_" : "_") + topics++;
            commands.createTopic(new NewTopic(
                    name, 1 + random.nextInt(6), replicas, compacted ? Map.of("cleanup.policy", "compact") : Map.of()));
        }
    }

    private void reassign(TopicState topic) {
        var nodes = new ArrayList<>(cluster.members().stream()
                .filter(SimulatedMachine::isServing)
                .map(SimulatedMachine::id)
                .toList());
        Collections.shuffle(nodes, random);
        var chosen = nodes.stream().limit(topic.replicationFactor()).toList();
        if (chosen.size() == topic.replicationFactor()) {
            commands.reassign(topic.partition(random.nextInt(topic.partitionCount())), chosen);
        }
    }

    private void heal() {
        loop.note("the network and the disks work, and paused processes continue");
        cluster.network().heal();
        for (var machine : cluster.machines(_ -> true)) {
            machine.disk().setFailing(false);
            if (machine.isRunning()) {
                machine.process().resume();
            }
        }
    }

    /** Nodes that are down stay so until the operator starts them. */
    private void endFaults() {
        boolean late = random.nextBoolean();
        pass(late ? SimulatedCluster.REPLACE_AFTER.plusSeconds(3) : loop.between(0, 3_000));
        runningCommands.forEach(CompletableFuture::join);
        heal();
        runningCommands.clear();
        leaving.clear();
    }

    private void checkRecords() {
        var acknowledged = clients.acknowledgedEnds();
        pass(Duration.ofSeconds(1));
        if (cluster.bug() == PlantedBug.RECORDS_VANISH) {
            cluster.members().forEach(machine -> cluster.partitions().forEach(machine.disk()::destroyFirstBatch));
        }
        clients.checkReplicas(acknowledged);
        readers.check();
    }
}
