package io.takhin.cli.examples;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.daemon.harness.NodeSupervisor;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples for a rolling restart. */
@Tag("long")
final class RestartExamplesIT extends ExampleShell {

    @Test
    @Checks({
        "cluster restart: show the order and the commands",
        "cluster restart: after a change of settings",
        "cluster restart: upgrade, and go back if a node fails"
    })
    void nodesAreRestartedAfterAKillAndTakenBack() throws Exception {
        // Given
        var cluster = newCluster();
        cluster.startVoters(home, 1, 2, 3);
        connect(cluster, 1);
        takhin("topic create orders -p 3 --timeout 1m");
        takhin("produce orders --timeout 1m", "first\n");
        takhin("wait in-sync --timeout 1m");
        takhin("leader transfer 2 --timeout 1m");
        takhin("node drain 3 --timeout 1m");
        var supervisor = closedLater(new NodeSupervisor(cluster, (id, program) -> {
            if (program.equals("new")) {
                return 1;
            }
            cluster.start(id);
            return 0;
        }));
        var leadersWhenStopped = new ConcurrentHashMap<Integer, List<String>>();
        // Only at the first stop: the run that continues may stop a node that is still starting.
        supervisor.beforeStop(id -> leadersWhenStopped.computeIfAbsent(
                id,
                _ -> cluster.leaders(id).stream().map(group -> group.leader()).toList()));
        program("ssh", "id=${1#db}; for last; do :; done; exec " + supervisor.command("$id", "$last"));
        replace("{host}", "db{id}");
        replace("cluster restart", "cluster restart --settle 500ms");

        // When, Then
        assertEquals("""
            dry run: would run for node 1: ./restart 1
            dry run: would run for node 3: ./restart 3
            dry run: would run for node 2: ./restart 2
            """, example("show the order"));

        // When
        var killed = start("change of settings");
        await("the second command", () -> supervisor.requests().size() == 2);
        var command = killed.process().descendants().toList();
        killed.process().destroyForcibly().onExit().join();
        command.forEach(ProcessHandle::destroyForcibly);
        var continued = example("change of settings");

        // Then
        assertRows(continued, "1 127.0.0.1 restarted", "3 127.0.0.1 restarted", "2 127.0.0.1 restarted");
        assertFalse(leadersWhenStopped.get(2).contains("2"), leadersWhenStopped::toString);
        var restarts = supervisor.requests();
        assertEquals(
                List.of("1 takhin", "3 takhin", "2 takhin"),
                restarts.stream().distinct().toList());
        assertEquals(1, restarts.stream().filter("1 takhin"::equals).count());

        // When
        var undone = start("go back").end();

        // Then
        assertEquals(ExitCode.CONDITION_FALSE.code(), undone.code(), undone.err());
        assertTrue(undone.err().contains("all changed nodes were taken back"), undone.err());
        var failed = supervisor.requests().get(restarts.size()).substring(0, 1);
        assertEquals(
                List.of(failed + " new", failed + " old"),
                supervisor.requests().stream().skip(restarts.size()).toList());
        assertRows(undone.out(), failed + " 127.0.0.1 undone");
        assertRows(takhin("node list"), "1 voter yes .* no", "2 voter yes .* no", "3 voter yes .* yes");
        assertEquals(0, json(takhin("quota list -o json")).path("quotas").size());
        assertEquals("first\n", values("orders"));
    }
}
