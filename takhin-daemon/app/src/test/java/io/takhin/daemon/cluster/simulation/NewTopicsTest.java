package io.takhin.daemon.cluster.simulation;

import io.takhin.daemon.port.NewTopic;
import io.takhin.testing.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A cluster grows to five nodes and loses two, so that some data groups have no majority. However soon afterwards a
 * topic is created, each of its partitions gets a leader.
 */
@Tag("long")
class NewTopicsTest {

    @TempDir
    Path directory;

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS)
    void aTopicAvoidsTheDataGroupsOfNodesThatHaveJustFailed() {
        var seeds = Seeds.byDefault(1, 10);
        seeds.forEach(seed -> {
            var loop = new EventLoop(seed, seeds.count() == 1);
            var cluster = new SimulatedCluster(loop, directory.resolve("seed-" + seed), PlantedBug.NONE);
            cluster.run(() -> live(cluster, loop));
        });
    }

    private static void live(SimulatedCluster cluster, EventLoop loop) {
        // Given
        var commands = new Commands(cluster);
        cluster.form(Collections.nCopies(3, ""));
        var newcomers = List.of(cluster.add(""), cluster.add(""));
        cluster.outside().pass(Duration.ofSeconds(8));
        commands.setDataGroups(loop.any(List.of(1, 3)));
        newcomers.forEach(machine -> commands.addVoter(machine.id()));
        cluster.outside().pass(loop.between(0, loop.any(List.of(100, 3_000))));
        cluster.machine(1).kill();
        cluster.machine(loop.any(List.of(2, 2, 4))).kill();
        cluster.outside().pass(loop.between(0, loop.any(List.of(100, 3_000))));

        // When
        commands.createTopic(new NewTopic("orders", 3, 3, Map.of()));

        // Then
        loop.check(commands.errors().isEmpty(), commands.errors()::toString);
        cluster.outside().pass(Duration.ofSeconds(5));
        for (int group : cluster.metadata().topic("orders").orElseThrow().groups()) {
            loop.check(cluster.leader(cluster.dataGroup(group)).isPresent(), () -> "data-" + group + " has no leader");
        }
    }
}
