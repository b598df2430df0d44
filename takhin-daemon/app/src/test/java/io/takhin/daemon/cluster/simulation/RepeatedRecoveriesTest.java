package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Clusters that lose their majority several times, each time after the survivors have missed records and commands,
 * among them whole recoveries. {@link Readers} has the invariant.
 */
@Tag("long")
class RepeatedRecoveriesTest {

    private static final int ROUNDS = 2;

    @TempDir
    Path directory;

    private SimulatedCluster cluster;
    private Random random;
    private Commands commands;
    private Clients clients;
    private Readers readers;
    private Operator operator;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void readersContinueAfterTheLastRecordThatIsLeft() {
        var seeds = Seeds.byDefault(1, 2);
        seeds.forEach(seed -> {
            cluster = new SimulatedCluster(
                    new EventLoop(seed, seeds.count() == 1), directory.resolve("seed-" + seed), PlantedBug.NONE);
            random = cluster.loop().random();
            commands = new Commands(cluster);
            clients = new Clients(cluster);
            readers = new Readers(cluster);
            operator = new Operator(cluster, commands, new HealthObserver(cluster, clients), () -> "", _ -> {});
            cluster.run(this::live);
            System.out.println("seed " + seed + ": " + cluster.counts());
        });
    }

    private void live() {
        int nodes = random.nextInt(3) == 0 ? 3 : 5;
        cluster.form(Collections.nCopies(nodes, ""));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.createTopic(new NewTopic("orders", 3, 3, Map.of()));
        commands.createTopic(new NewTopic("clicks", 3, 1 + random.nextInt(2), Map.of()));
        clients.start();
        cluster.watchDisks();
        for (int round = 0; round < ROUNDS; round++) {
            var topics = loseTheMajority();
            recover(topics);
            for (int missing = nodes - cluster.members().size(); missing > 0; missing--) {
                operator.addNode();
            }
            operator.repair();
            var acknowledged = clients.acknowledgedEnds();
            work();
            clients.checkReplicas(acknowledged);
            readers.check();
        }
    }

    /** Returns the topics as they were before. */
    private List<TopicState> loseTheMajority() {
        work();
        var members = new ArrayList<>(cluster.members());
        Collections.shuffle(members, random);
        int leader = cluster.leader(cluster.metadataGroup()).orElseThrow().id();
        var minority = members.stream()
                .filter(member -> member.id() != leader)
                .limit(members.size() / 2)
                .toList();
        for (var machine : minority) {
            if (random.nextInt(3) == 0) {
                machine.kill();
            } else {
                cluster.network().withholdMetadata(machine.id());
            }
        }
        commands.avoid(minority);
        for (int left = 1 + random.nextInt(3); left > 0; left--) {
            change(cluster.machine(leader), minority);
            work();
        }
        var topics = cluster.metadata().topicsByName();
        members.removeAll(minority);
        lose(members);
        cluster.network().heal();
        commands.avoid(List.of());
        return topics;
    }

    private void change(SimulatedMachine at, List<SimulatedMachine> minority) {
        int what = random.nextInt(5);
        if (what == 0) {
            commands.setDataGroups(1 + random.nextInt(7));
        } else if (what <= 2 && minority.size() > 1 && !minority.getLast().isGone()) {
            lose(List.of(minority.getLast()));
            var stepsLeft = new AtomicInteger(30);
            commands.recover(at, () -> stepsLeft.decrementAndGet() == 0);
        } else {
            cluster.metadata()
                    .topicsByName()
                    .forEach(topic -> commands.setPartitions(topic.name(), topic.partitionCount() + 2));
        }
    }

    private void lose(List<SimulatedMachine> machines) {
        machines.forEach(SimulatedMachine::destroy);
        clients.noteLosses();
    }

    /** The operator adds the missing partitions again, before or after the acknowledgement. */
    private void recover(List<TopicState> topics) {
        cluster.machines(_ -> true).forEach(SimulatedMachine::start);
        commands.recover(cluster.loop().any(cluster.machines(machine -> !machine.isGone())), () -> false);
        if (random.nextBoolean()) {
            operator.repair();
        }
        work();
        topics.forEach(topic -> commands.setPartitions(topic.name(), topic.partitionCount()));
        work();
    }

    private void work() {
        cluster.outside().pass(cluster.loop().between(1_500, 3_000));
        readers.read();
    }
}
