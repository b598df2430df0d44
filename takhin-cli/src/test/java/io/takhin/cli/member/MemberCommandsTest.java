package io.takhin.cli.member;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.fake.Golden;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.MembershipReply;
import io.takhin.common.admin.member.MembershipReply.Electorate;
import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeDrain;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MemberCommandsTest {

    private static final Electorate THREE = new Electorate(List.of("1", "2", "3"), List.of("4"), 3, 2, 1, null);
    private static final Electorate FOUR = new Electorate(List.of("1", "2", "3", "5"), List.of("4"), 4, 3, 1, null);

    private static FakeAdminClient cluster() {
        return new FakeAdminClient()
                .answer(AdminMethods.LEADER_SHOW, leaders("1"))
                .answer(
                        AdminMethods.LEADER_TRANSFER,
                        new LeaderTransfer.Reply(
                                false,
                                List.of(
                                        new LeaderTransfer.Moved("metadata", "1", "2"),
                                        new LeaderTransfer.Moved("data-0", null, "2"))))
                .answer(AdminMethods.NODE_LIST, members())
                .answer(AdminMethods.NODE_ADD, added(false))
                .answer(AdminMethods.NODE_MAKE_VOTER, added(false))
                .answer(
                        AdminMethods.NODE_REMOVE,
                        new MembershipReply(false, true, 19, FOUR, THREE, List.of("remove node 5"), null))
                .answer(AdminMethods.NODE_SET_VOTERS, added(false))
                .answer(AdminMethods.NODE_DRAIN, new NodeDrain.Reply(false, "2", true, true, 0, 3, null))
                .answer(AdminMethods.CLUSTER_VERIFY, verified(true));
    }

    private static LeaderShow.Reply leaders(String leader) {
        return new LeaderShow.Reply(
                leader,
                List.of(
                        new LeaderShow.GroupLeader("metadata", leader, 3),
                        new LeaderShow.GroupLeader("data-0", "2", 4)));
    }

    private static MembershipReply added(boolean dryRun) {
        return new MembershipReply(dryRun, true, 17, THREE, FOUR, List.of("add node 5 as voter"), null);
    }

    private static NodeList.Reply members() {
        return new NodeList.Reply(
                "1",
                2,
                1,
                List.of(
                        member("1", NodeList.Role.VOTER, true, 0, 2),
                        member("2", NodeList.Role.VOTER, true, 120, 1),
                        member("3", NodeList.Role.VOTER, false, 700_000, 0),
                        member("4", NodeList.Role.LEARNER, false, 3_700_000, 0),
                        member("5", NodeList.Role.JOINING, true, 10, 0)),
                new NodeList.PendingChange("id", "add-voter 5", 1, 1, false, "5", 1234));
    }

    @Test
    void aDrainSaysWhichPartitionsStillDependOnTheNode() {
        var cli = new CliRun(new FakeAdminClient()
                .answer(AdminMethods.NODE_DRAIN, new NodeDrain.Reply(false, "2", true, true, 0, 3, List.of("data-7"))));

        assertEquals(ExitCode.OK, cli.run("node", "drain", "2"), cli.err());

        assertTrue(cli.out().contains("data-7 will be unavailable while it is stopped"), cli.out());
    }

    private static NodeList.Node member(String id, NodeList.Role role, boolean alive, long silentMs, int leads) {
        return new NodeList.Node(
                id,
                role,
                alive,
                silentMs,
                leads,
                alive ? 0 : -1,
                id.equals("2"),
                "0.1.0",
                1,
                "db" + id + ":7000",
                "db" + id + ":9092",
                "db" + id + ":7070",
                id.equals("1") ? "east" : null,
                id.equals("1") ? Map.of("tls", "db1:9093") : Map.of(),
                3,
                id.equals("4") ? -1 : 1_500_000_000,
                id.equals("3") ? Long.valueOf(500_000_000) : null,
                null,
                alive ? Long.valueOf(80_000_000_000L) : null);
    }

    private static ClusterVerify.Reply verified(boolean same) {
        return new ClusterVerify.Reply(
                same,
                List.of(new ClusterVerify.Verified(
                        "data-0",
                        42,
                        123_456,
                        List.of(
                                new ClusterVerify.Replica("1", "aa11", true, ""),
                                new ClusterVerify.Replica(
                                        "2", "bb22", same, same ? "" : "partition 0 of topic x differs")))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "wide", "json", "jsonl", "yaml", "name"})
    void printsEveryCommandInThisForm(String form) throws IOException {
        for (var line : List.of(
                "leader",
                "leader show",
                "leader transfer 2",
                "node list",
                "node prune --min-voters 2 --dry-run",
                "add-voter 5 db5:7000",
                "add-learner 5 db5:7000",
                "add-voter 4",
                "remove-server 5 --yes",
                "set-voters 1,2,3,5@db5:7000 --yes",
                "node drain 2",
                "cluster verify")) {
            // Given
            var cli = new CliRun(cluster());
            var words = new ArrayList<>(List.of(line.split(" ")));
            words.addAll(List.of("-o", form));

            // When
            var code = cli.run(words.toArray(String[]::new));

            // Then
            assertEquals(ExitCode.OK, code, cli.err());
            var name = line.startsWith("leader") || line.startsWith("node") || line.equals("add-voter 4")
                    ? String.join("-", words.subList(0, line.equals("leader") ? 1 : 2))
                    : words.getFirst();
            Golden.assertSame("member/" + name + "." + form, cli.out());
        }
    }

    @Test
    void printsTheLeadersIdAlone() {
        // Given
        var cli = new CliRun(cluster());

        // When
        var code = cli.run("leader");

        // Then
        assertEquals(ExitCode.OK, code);
        assertEquals("1\n", cli.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"leader", "leader show"})
    void endsWith7WithoutALeader(String line) {
        // Given
        var cli = new CliRun(new FakeAdminClient().answer(AdminMethods.LEADER_SHOW, leaders(null)));

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(7, code.code());
        assertEquals("takhin: the metadata group has no leader; see: takhin health\n", cli.err());
    }

    @Test
    void doesNotSayThatAReplicaDiffersWhenItDoesNotAnswer() {
        // Given
        var silent = new ClusterVerify.Replica("2", "", false, "it did not answer in time");
        var reply =
                new ClusterVerify.Reply(false, List.of(new ClusterVerify.Verified("data-0", 7, 0, List.of(silent))));
        var cli = new CliRun(new FakeAdminClient().answer(AdminMethods.CLUSTER_VERIFY, reply));

        // When
        var code = cli.run("cluster", "verify");

        // Then
        assertEquals(10, code.code());
        assertEquals(
                "takhin: replicas could not be compared: data-0 on node 2: it did not answer in time\n", cli.err());
    }

    @Test
    void endsWith10NamingTheReplicaThatDiffers() {
        // Given
        var cli = new CliRun(new FakeAdminClient().answer(AdminMethods.CLUSTER_VERIFY, verified(false)));

        // When
        var code = cli.run("cluster", "verify", "-o", "name");

        // Then
        assertEquals(10, code.code());
        assertEquals("2\n", cli.out());
        assertEquals("takhin: replicas differ: data-0 on node 2: partition 0 of topic x differs\n", cli.err());
    }

    @ParameterizedTest
    @CsvSource({
        "CONFLICT, 4, add-voter 4 db4:7000",
        "REFUSED, 5, remove-server 3 --yes",
        "NOT_FOUND, 3, remove-server 9 --yes",
        "DEADLINE, 9, add-voter 4 db4:7000",
        "NO_LEADER, 7, set-voters 1 --yes"
    })
    void endsWithTheCodeOfTheRefusal(ErrorCode error, int expected, String line) {
        // Given
        var refusal = new AdminError(error, "no", false, Applied.NO, null);
        var client = new FakeAdminClient()
                .fail(AdminMethods.NODE_ADD, refusal)
                .fail(AdminMethods.NODE_REMOVE, refusal)
                .fail(AdminMethods.NODE_SET_VOTERS, refusal);
        var cli = new CliRun(client);

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(expected, code.code());
        assertEquals("takhin: no\n", cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"remove-server 3", "set-voters 1,2", "node prune --min-voters 1"})
    void removesNobodyUnconfirmed(String line) {
        // Given
        var client = cluster();
        var cli = new CliRun(client);

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(5, code.code());
        assertEquals(
                0,
                client.requests().stream().filter(MemberCommandsTest::removes).count());
    }

    @Test
    void saysThatAnInterruptedChangeMayStillBeCompleted() {
        // Given
        var cli = new CliRun(new FakeAdminClient().answering(AdminMethods.NODE_ADD, _ -> {
            Thread.currentThread().interrupt();
            throw new TakhinException(
                    AdminError.of(ErrorCode.INTERNAL, "closed").withApplied(Applied.UNKNOWN));
        }));

        // When
        var code = cli.run("add-voter", "4", "db4:7000");

        // Then
        assertEquals(ExitCode.INTERRUPTED, code);
        assertEquals("warning: interrupted, but the change may have been made, or may still be completed\n", cli.err());
    }

    @Test
    void printsTheNodesThatWereRemovedBeforeARefusal() {
        // Given
        var client = cluster().fail(AdminMethods.NODE_REMOVE, AdminError.of(ErrorCode.REFUSED, "no quorum"));
        var cli = new CliRun(client);

        // When
        var code = cli.run("node", "prune", "--min-voters", "1", "--yes");

        // Then
        assertEquals(11, code.code());
        assertEquals("removed node 3\n", cli.out());
        assertEquals("takhin: 1 of 2 changes were made; then: no quorum; run the same command again\n", cli.err());
    }

    @Test
    void prunesNoNodeThatHasReturnedSinceItWasListed() {
        // Given
        var json = new String(RecordJson.toBytes(members()), StandardCharsets.UTF_8)
                .replace("\"alive\":false", "\"alive\":true");
        var client = cluster()
                .answer(
                        AdminMethods.NODE_LIST,
                        RecordJson.read(
                                json.getBytes(StandardCharsets.UTF_8),
                                NodeList.Reply.class,
                                RecordJson.Unknown.REFUSE));

        // When
        var code = new CliRun(client).run("node", "prune", "--min-voters", "1", "--yes");

        // Then
        assertEquals(4, code.code());
        assertTrue(client.requests().stream().noneMatch(MemberCommandsTest::removes));
    }

    private static boolean removes(Record request) {
        return request instanceof NodeRemove.Request remove && !remove.dryRun();
    }

    @Test
    @Tag("long")
    void reportsHowFarALongChangeIs() {
        // Given: a change that continues until its progress was polled three times
        var looks = new CountDownLatch(3);
        var client = new FakeAdminClient()
                .answering(AdminMethods.NODE_ADD, _ -> {
                    awaitAll(looks);
                    return added(false);
                })
                .answering(AdminMethods.NODE_LIST, _ -> {
                    looks.countDown();
                    return new NodeList.Reply("1", 2, 1, List.of(), null);
                })
                .answering(AdminMethods.NODE_LIST, _ -> {
                    looks.countDown();
                    return members();
                });

        // When
        var cli = new CliRun(client);
        var code = cli.run("add-voter", "5", "db5:7000");

        // Then
        assertEquals(ExitCode.OK, code);
        assertEquals("""
            waiting: node 5 must answer at db5:7000
            add-voter 5: step 1 of 1, node 5 is 1234 entries behind
            """, cli.err());
    }

    @Test
    @Tag("long")
    void saysWhatARemovalWaitsFor() {
        // Given
        var looks = new CountDownLatch(2);
        var client = new FakeAdminClient()
                .answering(AdminMethods.NODE_REMOVE, _ -> {
                    awaitAll(looks);
                    return added(false);
                })
                .answering(AdminMethods.NODE_LIST, _ -> {
                    looks.countDown();
                    return new NodeList.Reply("1", 2, 1, List.of(), null);
                });

        // When
        var cli = new CliRun(client);
        var code = cli.run("remove-server", "5", "--yes");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals(
                "waiting: the node is removed when its replicas have moved to other nodes, which needs a majority;"
                        + " see: takhin node list\n",
                cli.err());
    }

    private static void awaitAll(CountDownLatch latch) {
        try {
            assertTrue(latch.await(20, TimeUnit.SECONDS));
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Test
    void letsTheServerCheckADryRun() {
        // Given
        var client = cluster();
        var cli = new CliRun(client);

        // When
        cli.run("add-voter", "5", "db5:7000", "--keep-learner", "--dry-run");

        // Then
        assertEquals(List.of(new NodeAdd.Request("5", "db5:7000", false, true, true)), client.requests());
    }

    @ParameterizedTest
    @CsvSource({
        "leader transfer, name a node or give --any",
        "leader transfer 2 --any, name a node or give --any",
        "add-voter x db:1, 'ID: invalid number \"x\": expected an integer of at least 0'",
        "set-voters 1;2, 'ID,ID,...: invalid number \"1;2\": expected an integer of at least 0'"
    })
    void saysWhatIsWrong(String line, String problem) {
        // Given
        var cli = new CliRun(cluster());

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertEquals("takhin: " + problem + "\n", cli.err());
    }

    @Test
    void ignoresAnUnknownNodeOnlyOnRequest() {
        // Given
        var client = new FakeAdminClient().answering(AdminMethods.NODE_REMOVE, _ -> added(false));

        // When
        new CliRun(client).run("remove-server", "99", "--yes");
        new CliRun(client).run("remove-server", "99", "--yes", "--if-exists");

        // Then
        assertEquals(
                List.of(new NodeRemove.Request("99", false, false), new NodeRemove.Request("99", true, false)),
                client.requests().stream()
                        .filter(NodeRemove.Request.class::isInstance)
                        .toList());
    }
}
