package io.takhin.cli.examples;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.takhin.cli.command.ExitCode;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitionReassignment;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The examples for the nodes of a cluster, and for its recovery. */
@Tag("long")
final class MemberExamplesIT extends ExampleShell {

    private ProcessCluster cluster;

    /** Starts these voters, and writes two records to the topic orders. */
    private void startCluster(Map<String, String> settings, int... voters) {
        cluster = newCluster();
        cluster.environment(settings);
        cluster.startVoters(home, voters);
        connect(cluster, 1);
        replace("db4:7000", cluster.raft(4));
        takhin("topic create orders -p 6 --timeout 1m");
        takhin("produce orders -p 3 --timeout 1m", "first\nsecond\n");
        takhin("wait in-sync --timeout 1m");
    }

    private void startNewcomer(int id) {
        cluster.useDirectory(id, home.resolve("node-" + id));
        cluster.startNewcomer(id);
    }

    private List<String> leaders() {
        return cluster.leaders(1).stream()
                .map(group -> String.valueOf(group.leader()))
                .distinct()
                .toList();
    }

    private int replicasOn(int id) {
        var nodes = assertDoesNotThrow(() -> json(takhin("node list -o json"))).path("nodes");
        return nodes.valueStream()
                .filter(node -> node.path("id").asInt() == id)
                .findFirst()
                .orElseThrow()
                .path("replicas")
                .asInt();
    }

    @Test
    @Checks({
        "node list: ids, roles and lag",
        "node list: with addresses, racks and versions",
        "cluster balance: let each of three nodes lead some partitions",
        "leader transfer: node 2 leads all its groups",
        "leader: in a script",
        "leader show: the leader of each Raft group",
        "leader transfer: move leadership of the metadata group to another node",
        "node drain: before an upgrade of node 2",
        "node undrain: after an upgrade of node 2",
        "snapshot create: before restarting node 2",
        "cluster verify: check that all replicas are identical",
        "health: before a rolling restart: can one node be down?",
        "health: what is wrong, for scripts"
    })
    void leadersMoveAndANodeIsRestarted() throws Exception {
        // Given
        startCluster(Map.of("TAKHIN_RAFT_DATA_GROUPS", "1", "TAKHIN_NODE_RACK", "east"), 1, 2, 3);

        // When, Then
        assertRows(
                example("roles and lag"), "NODE ROLE ALIVE LEADS LAG", "1 voter yes \\d \\d+", "3 voter yes \\d \\d+");
        assertRows(
                example("racks"), "2 .* \\d+\\.\\d+\\S+ \\d+ " + cluster.admin(2) + " " + cluster.kafka(2) + " east");
        example("each of three nodes");
        for (int id = 1; id <= 3; id++) {
            awaitRow("topic describe orders", "\\d " + id);
        }

        // When, Then
        example("node 2 leads");
        await("node 2 as the only leader", () -> leaders().equals(List.of("2")));
        assertEquals("2\n", exampleAnd("in a script", "echo \"$leader\""));
        assertRows(example("leader show"), "metadata 2", "data-0 2", "data-1 2", "data-2 2");
        example("to another node");
        assertRows(takhin("leader show"), "metadata [13]", "data-0 2", "data-1 2", "data-2 2");
        example("before an upgrade");
        assertRows(takhin("node list"), "2 voter yes 0 .* yes");

        // When, Then
        var snapshots = example("snapshot");
        assertRows(snapshots, "2 metadata", "2 data-0");
        var next = json(takhin("snapshot create 2 --dry-run -o json")).at("/snapshots/0");
        assertRows(snapshots, "2 metadata \\S+ " + next.path("before"));
        assertRows(example("identical"), "data-0 1 .* yes", "data-0 2 .* yes", "data-0 3 .* yes");
        assertRows(example("rolling restart"), "Tolerance: can lose 1");

        // When, Then
        cluster.terminate(2);
        awaitRow("node list", "2 voter no");
        assertRows(example(ExitCode.CONDITION_FALSE, "rolling restart"), "Tolerance: can't lose a node");
        assertRows(example(ExitCode.CONDITION_FALSE, "what is wrong"), "node-down");
        cluster.startRestored(2, cluster.data(2));
        example("after an upgrade");
        assertRows(takhin("node list"), "2 voter yes .* no");
        takhin("leader transfer 2 --timeout 1m");
    }

    @Test
    @Checks({
        "add-voter: allow ten minutes for copying the data",
        "node drain: before node 2 is replaced",
        "cluster balance: what would move, why, and how long would it take?",
        "cluster balance: start or continue, and show what is left",
        "remove-server: show quorum and tolerance before and after",
        "remove-server: remove node 3",
        "node reset: after takhin remove-server"
    })
    void replicasMoveWhenNodesComeAndGo() throws Exception {
        // Given
        startCluster(Map.of(), 1, 2, 3);
        startNewcomer(4);

        // When, Then
        example("add-voter");
        assertRows(takhin("node list"), "4 voter yes");
        example("is replaced");
        assertEquals(0, replicasOn(2));

        // Given
        takhin("cluster balance --stop");
        takhin("node undrain 2");

        // When, Then
        assertRows(
                example("what would move"),
                "DATA GROUP FROM TO COPIES REASON",
                "data-\\d .*2.*",
                ".* to copy.*(about|takes).*");
        assertEquals(0, replicasOn(2));
        assertRows(example("what is left"), "data-\\d .*2.*");
        await("replicas on node 2", () -> replicasOn(2) > 0);

        // When, Then
        assertRows(example("before and after"), "(?i)quorum:? 3 (-> )?2", "(?i).*tolerance:? 1 (-> )?1");
        assertEquals("1\n2\n3\n4\n", takhin("node list -o name"));
        answer("remove node 3", "[y/N]", "y");
        assertEquals("1\n2\n4\n", takhin("node list -o name"));
        assertEquals("first\nsecond\n", values("orders"));

        // Given
        cluster.exit(3);
        replace("/var/lib/takhin", cluster.data(3));

        // When
        answer("node reset", "[y/N]", "y");

        // Then
        cluster.startNewcomer(3);
        takhin("add-learner 3 " + cluster.raft(3));
    }

    @Test
    @Checks({"set-voters: list the steps", "set-voters: replace node 3 with node 4"})
    void aVoterIsReplaced() throws Exception {
        // Given
        startCluster(Map.of(), 1, 2, 3);
        startNewcomer(4);

        // When, Then
        assertRows(example("list the steps"), ".*add.* 4.*", ".*remove.* 3.*");
        assertEquals("1\n2\n3\n", takhin("node list -o name"));
        answer("replace node 3", "[y/N]", "y");
        assertEquals("1\n2\n4\n", takhin("node list -o name"));
        assertRows(takhin("node list"), "4 voter yes");
        assertEquals("first\nsecond\n", values("orders"));
    }

    @Test
    @Checks({
        "add-learner: node 4 joins without a vote",
        "add-voter: learner 4 becomes a voter",
        "topic alter: survive the loss of two nodes",
        "node prune: list what would be removed",
        "node prune: remove them"
    })
    void fiveNodesLoseTwo() throws Exception {
        // Given
        startCluster(Map.of(), 1, 2, 3, 5);
        startNewcomer(4);

        // When, Then
        example("without a vote");
        assertRows(takhin("node list"), "4 learner");
        example("becomes a voter");
        assertRows(takhin("node list"), "4 voter yes");

        // When
        example("survive");
        for (int partition = 0; partition < 6; partition++) {
            awaitRow("topic describe orders", partition + " \\d (\\d,){4}\\d (\\d,){4}\\d");
        }
        takhin("wait in-sync --timeout 1m");
        List.of(2, 3).forEach(cluster::kill);

        // Then
        takhin("produce orders -p 3 --timeout 1m", "third\n");
        assertEquals("first\nsecond\nthird\n", values("orders"));

        // Given
        awaitRow("node list", "3 voter no");
        awaitRow("node list", "2 voter no");

        // When, Then: no test can wait for an hour
        assertHas(example("remove them"), "unchanged");
        replace("1h", "1s");
        assertRows(example("would be removed"), ".*would.* 2.*");
        assertEquals(numbers(1, 5), takhin("node list -o name"));
        answer("remove them", "[y/N]", "y");
        assertEquals("1\n4\n5\n", takhin("node list -o name"));
    }

    @Test
    @Checks({
        "recover: what would be lost?",
        "recover: in a script",
        "node restore-topic: from the disk of a lost node",
        "node restore-topic: from kept copies"
    })
    void aScriptRecoversAClusterAndItsRecords() throws Exception {
        // Given: the records have moved to node 2, and node 1 has a copy in its trash
        startCluster(Map.of(), 1, 2, 3);
        takhin("topic alter orders -c file.delete.delay.ms=600000");
        try (var admin = Admin.create(Map.of("bootstrap.servers", cluster.kafka(1)))) {
            var target = Optional.of(new NewPartitionReassignment(List.of(2)));
            admin.alterPartitionReassignments(Map.of(new TopicPartition("orders", 3), target))
                    .all()
                    .get();
        }
        var trash = cluster.data(1).resolve("logs/.trash").toFile();
        await("the move", () -> Arrays.toString(trash.list()).contains("copy-orders-3."));
        takhin("produce orders -p 3 --timeout 1m", "third\n");
        List.of(2, 3).forEach(cluster::kill);
        replace("/mnt/lost", cluster.data(2));
        replace("/var/lib/takhin", cluster.data(1));

        // When, Then
        assertHas(example("would be lost"), "lost nodes: 2, 3", "orders-3");
        assertEquals(ExitCode.CONDITION_FALSE, exitOf("health"));
        example("in a script");
        takhin("produce orders -p 0 --timeout 1m", "new\n");
        assertEquals("1\n", takhin("node list -o name"));
        example("lost node");
        assertEquals("first\nsecond\nthird\n", values("orders-restored"));
        example("kept copies");
        assertEquals("first\nsecond\n", values("old"));
    }

    @Test
    @Checks({
        "recover: on a node that was not installed from a package",
        "recover: only this partition, which is verified first"
    })
    void anOperatorRecoversAClusterAndThenAPartition() throws Exception {
        // Given
        startCluster(Map.of(), 1, 2);
        cluster.kill(2);
        replace("/data/admin.sock", env.get("ROOT_SOCKET"));
        env.remove("TAKHIN_BOOTSTRAP");

        // When
        answer("not installed", "type 2", "2");

        // Then
        connect(cluster, 1);
        takhin("produce orders -p 3 --timeout 1m", "third\n");
        assertEquals("1\n", takhin("node list -o name"));

        // Given: damage in two partitions that nobody has read yet
        takhin("produce orders -p 3", "fourth\n");
        takhin("produce orders -p 2", "third\n");
        takhin("snapshot create 1");
        damage("third");

        // When
        answer("only this partition", "[y/N]", "y");

        // Then
        assertEquals("first\nsecond\nfourth\n", values("orders -p 3"));
        assertNotEquals(ExitCode.OK, exitOf("consume orders -p 2 --to end --timeout 2s"));
    }

    /** Changes a byte of this value in each segment of node 1 that has it. */
    private void damage(String value) throws IOException {
        try (var files = Files.walk(cluster.data(1).resolve("logs"))) {
            for (var segment :
                    files.filter(file -> file.toString().endsWith(".log")).toList()) {
                int position =
                        Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(value);
                if (position >= 0) {
                    try (var file = new RandomAccessFile(segment.toFile(), "rw")) {
                        file.seek(position);
                        file.write('?');
                    }
                }
            }
        }
    }
}
