package io.takhin.daemon.cluster.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.ClusterRecover;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A data group has its majority on two of five nodes, which reach only each other. */
@Tag("long")
class DisconnectedMajorityTest {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void acknowledgesNothingOnceItIsRecoveredOnTheOtherSide(boolean connectionsAreRefused) {
        var loop = new EventLoop(1, false);
        var cluster = new SimulatedCluster(loop, directory, PlantedBug.NONE);
        if (connectionsAreRefused) {
            cluster.network().refuseWhereCut();
        }
        var run = CompletableFuture.runAsync(() -> recover(cluster), cluster.outside()::start);
        loop.runUntil(run::isDone);
        run.join();
    }

    private static void recover(SimulatedCluster cluster) {
        // Given
        cluster.form(Collections.nCopies(5, ""));
        cluster.outside().pass(Duration.ofSeconds(10));
        new Commands(cluster).createTopic(new NewTopic("orders", 5, 3, Map.of()));
        cluster.outside().pass(Duration.ofMinutes(1));
        int group = cluster.groupOf(cluster.partitions().getFirst()).orElseThrow();
        var nodes = cluster.metadata().control().placed(group).orElseThrow().nodes();
        assertEquals(3, nodes.size());
        var lost = nodes.subList(0, 2);
        for (var other : cluster.machines(machine -> !lost.contains(machine.id()))) {
            lost.forEach(node -> cluster.network().cut(node, other.id()));
        }
        cluster.outside().pass(Duration.ofSeconds(5));
        assertTrue(lost.stream().anyMatch(node -> acknowledges(cluster, node, group)));

        // When
        var survivor = cluster.machine(nodes.getLast());
        var accepted = ClusterRecover.Plan.NONE;
        while (!cluster.metadata().control().isAbandoned(group)) {
            var request = new ClusterRecover.Request(false, accepted);
            var reply =
                    cluster.call(survivor, TIMEOUT, backend -> backend.admin().recover(request, TIMEOUT));
            assertNotEquals(ClusterRecover.State.RECOVERED, reply.state());
            accepted = reply.state() == ClusterRecover.State.PLANNED ? reply.plan() : accepted;
        }

        // Then
        for (int node : lost) {
            assertFalse(acknowledges(cluster, node, group));
        }
    }

    private static boolean acknowledges(SimulatedCluster cluster, int node, int group) {
        return cluster.call(cluster.machine(node), TIMEOUT, backend -> {
            var outcome = backend.commitEmptyEntries(Duration.ofMillis(500)).get("data-" + group);
            return outcome != null && outcome.join() instanceof Outcome.Done<?>;
        });
    }
}
