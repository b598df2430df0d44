package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterBalance;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.HealthAcknowledge;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.cluster.SnapshotCreate;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.admin.security.JoinTokenCreate;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicDescription;
import io.takhin.common.error.TakhinException;
import io.takhin.common.file.DurableFiles;
import io.takhin.daemon.app.directory.SecurityFiles;
import io.takhin.daemon.app.recovery.DirectoryReset;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.raft.LogPosition;
import io.takhin.raft.loss.LogMark;
import io.takhin.raft.loss.RaftMeta;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a cluster and its operator do after nodes have lost the ends of their Raft logs. */
@Tag("long")
class LostRaftEntriesIT {

    private static final List<String> GROUPS = List.of("metadata", "data-0");
    private static final String INCOMPLETE = "raft-log-incomplete";

    @TempDir
    private Path directory;

    private EmbeddedCluster cluster;
    private AcknowledgedWrites writes;
    private AdvisedSteps steps;

    private void create(int nodes) {
        cluster = EmbeddedCluster.withShortWaits(directory, nodes);
        writes = new AcknowledgedWrites(cluster);
        steps = new AdvisedSteps(cluster);
    }

    private void form(int nodes) throws Exception {
        create(nodes);
        cluster.form();
        writes.write(0);
    }

    @AfterEach
    void close() throws Exception {
        try (var nodes = cluster) {
            nodes.assertNoStackTrace();
        }
    }

    /** Kills three nodes, of which node 2 lacks write 1. Saves node 3 before that write. */
    private void writeWithoutNode2() throws Exception {
        form(3);
        cluster.lead(1);
        writes.awaitCommitted();
        cluster.save("older", 3);
        cluster.kill(2);
        writes.write(1);
        writes.awaitCommitted();
        cluster.kill(1, 3);
    }

    @Test
    void namesTheAbsentNodeAndContinuesWithoutItOnlyWhenForced() throws Exception {
        // Given
        writeWithoutNode2();
        emptyOpenSegments(3);
        cluster.start(2, 3);
        for (var group : GROUPS) {
            awaitProblem(INCOMPLETE, group + " waits for node 1,.*takhin recover");
        }

        // When
        var plan = steps.recover(2);
        steps.replace(1, 2);

        // Then
        assertEquals(List.of("1"), plan.lostNodes());
        steps.acknowledgeUntilHealthy();
        cluster.awaitHealthy();
        writes.write(2);
        writes.assertPresent(0, 2);
    }

    @Test
    void doesNotAdviseTheRemovalOfTheNodeThatADataGroupWaitsFor() throws Exception {
        // Given
        writeWithoutNode2();
        Files.write(openSegment(3, "data-0"), new byte[0]);

        // When
        cluster.start(2, 3);
        awaitProblem(INCOMPLETE, "data-0 waits for node 1,");

        // Then
        for (int id : cluster.running()) {
            cluster.awaitReady(id);
            assertEquals("node 1 is unreachable", cluster.problems(id, "node-down"));
            try (var local = new HttpAdminClient(
                    List.of(new Endpoint(cluster.data(id).resolve("admin.sock").toString(), 0)))) {
                var removal = new NodeRemove.Request("1", null, true);
                cluster.await(
                        "a refused removal",
                        () -> errorOf(() -> local.call(AdminMethods.NODE_REMOVE, removal, Duration.ofSeconds(5)))
                                .contains("data-0 waits for node 1,"));
            }
        }
        cluster.start(1);
        steps.acknowledgeUntilHealthy();
        writes.assertPresent(0, 1);
    }

    @Test
    void aNodeThatCanNotAuthenticateClientsNamesTheNodeThatTheMetadataWaitsFor() throws Exception {
        // Given
        writeWithoutNode2();
        Files.write(openSegment(3, "metadata"), new byte[0]);
        SecurityFiles.rememberEnforced(cluster.data(2), true);

        // When
        cluster.start(2, 3);

        // Then
        try (var client = cluster.client(2)) {
            cluster.await(
                    "the cause",
                    () -> errorOf(() -> client.call(AdminMethods.HEALTH, new Health.Request(), Duration.ofSeconds(2)))
                            .contains("may be missing; start node 1,"));
        }
    }

    private static String errorOf(Runnable request) {
        try {
            request.run();
            return "";
        } catch (TakhinException e) {
            return e.error().toString();
        }
    }

    @Test
    void aNodeThatCanNotReplaceItsLostCertificateNamesItAndReturnsWithAToken() throws Exception {
        // Given: no snapshot has the CA
        create(3);
        cluster.formWithKey();
        writes.write(0);
        cluster.kill(3);
        DurableFiles.deleteTree(cluster.data(3).resolve("snapshots/metadata"));
        DurableFiles.deleteTree(cluster.data(3).resolve("tls"));

        // When
        cluster.start(3);
        cluster.await("a refusal", () -> cluster.refusal(3).isPresent());
        var refusal = cluster.refusal(3).orElseThrow().toString();
        cluster.awaitReady(1, 2);
        DirectoryReset.reset(cluster.data(3), true, false);
        cluster.startWithToken(
                3,
                cluster.call(1, SecurityMethods.JOIN_TOKEN, new JoinTokenCreate.Request(3, false))
                        .token());

        // Then
        assertTrue(refusal.matches(".*tls/identity.json.*takhin node reset --force.*"), refusal);
        cluster.awaitHealthy();
        writes.assertPresent(0);
    }

    @Test
    void recoversOneDataGroupOfADistributedCluster() throws Exception {
        // Given
        form(4);
        cluster.await("distributed replicas", () -> {
            var moves = cluster.call(1, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, false, null))
                    .moves();
            return moves.isEmpty() && partition().replicas().size() == 3;
        });
        cluster.call(1, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, true, null));
        cluster.await(
                "the end of running moves",
                () -> cluster.isHealthy()
                        && cluster.call(1, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(true, true, null))
                                .moves()
                                .isEmpty()
                        && partition().replicas().size() == 3);
        var group = RaftGroupIds.dataName(partition().group());
        var nodes = partition().replicas().stream().map(Integer::valueOf).toList();
        int lagging = nodes.get(0);
        int damaged = nodes.get(1);
        int absent = nodes.get(2);
        writes.assertRecords(0);
        cluster.snapshot();
        cluster.stop(lagging);
        writes.produce(List.of("lost"));
        cluster.kill(cluster.ids());
        Files.write(openSegment(damaged, group), new byte[0]);
        cluster.start(IntStream.of(cluster.ids()).filter(id -> id != absent).toArray());
        awaitProblem(INCOMPLETE, group + " waits for node " + absent + ",.*takhin recover");
        cluster.running().forEach(cluster::awaitReady);
        var removal = new NodeRemove.Request("" + absent, null, true);
        cluster.await(
                "a refused removal",
                () -> errorOf(() -> cluster.call(lagging, AdminMethods.NODE_REMOVE, removal))
                        .contains(group + " waits for node " + absent));
        var down = cluster.problems(lagging, "node-down");

        // When
        var plan = steps.recover(lagging);
        steps.replace(absent, lagging);
        cluster.call(lagging, AdminMethods.CLUSTER_BALANCE, new ClusterBalance.Request(false, false, null));

        // Then
        assertEquals("node " + absent + " is unreachable", down);
        assertNull(plan.metadata());
        assertEquals(List.of("" + absent), plan.lostNodes());
        steps.acknowledgeUntilHealthy();
        writes.write(1);
        writes.assertPresent(0, 1);
    }

    private TopicDescription.Partition partition() {
        return cluster.call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(AcknowledgedWrites.TOPIC))
                .partitions()
                .getFirst();
    }

    @Test
    void aSnapshotThatIsReportedExists() throws Exception {
        // Given
        form(1);
        cluster.snapshot();
        var snapshots = cluster.data(1).resolve("snapshots");
        DurableFiles.deleteTree(snapshots);

        // When
        cluster.snapshot();

        // Then
        for (var group : GROUPS) {
            assertTrue(NodeSnapshots.of(cluster.data(1), group).newest().isPresent(), group);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRecordsOfDiscardedEntriesStayInTheTrash(boolean inSnapshot) throws Exception {
        // Given
        form(1);
        if (inSnapshot) {
            cluster.snapshot();
        }
        writes.produce(List.of("last copy"));
        cluster.kill(1);
        Files.write(openSegment(1, "data-0"), new byte[0]);

        // When
        cluster.start(1);
        steps.recover(1);
        cluster.awaitHealthy();
        writes.write(2);

        // Then
        var kept = new StringBuilder();
        try (var files = Files.walk(cluster.data(1).resolve("logs/.trash"))) {
            for (var file : files.filter(file -> file.toString().contains("stray-") && Files.isRegularFile(file))
                    .toList()) {
                kept.append(Files.readString(file, StandardCharsets.ISO_8859_1));
            }
        }
        assertTrue(kept.toString().contains("last copy"));
    }

    @Test
    void theOnlyNodeContinuesWithoutItsEntriesOnlyWhenForced() throws Exception {
        // Given
        form(1);
        cluster.snapshot();
        writes.write(1);
        cluster.kill(1);
        emptyOpenSegments(1);
        cluster.start(1);
        for (var group : GROUPS) {
            awaitProblem(INCOMPLETE, group + " has lost its entries.*takhin recover");
        }

        // When
        steps.recover(1);

        // Then
        cluster.awaitHealthy();
        writes.write(2);
        writes.assertPresent(0, 2);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void returnsByItselfAfterAPowerLossWithATornWriteOnEachNode(int nodes) throws Exception {
        // Given
        form(nodes);
        cluster.kill(cluster.ids());
        for (int id : cluster.ids()) {
            for (var group : GROUPS) {
                tearNextWrite(openSegment(id, group));
                var log = cluster.raftLog(id, group);
                new LogMark(LogMark.UNKNOWN_BOOT, LogPosition.START, LogPosition.START, 0)
                        .write(log, RaftMeta.read(log).logId());
            }
        }

        // When
        cluster.start(cluster.ids());

        // Then
        cluster.awaitHealthy();
        writes.write(1);
        writes.assertPresent(0, 1);
    }

    /** Overwrites the end marker with the beginning of an entry. */
    private static void tearNextWrite(Path segment) throws IOException {
        var bytes = Files.readAllBytes(segment);
        int end = new String(bytes, StandardCharsets.ISO_8859_1).lastIndexOf("\0End");
        Arrays.fill(bytes, end, end + 20, (byte) 100);
        Files.write(segment, bytes);
    }

    @Test
    void anIdleLeaderRepairsAFollowerWhichReportsTheDamageUntilItIsAcknowledged() throws Exception {
        // Given
        form(3);
        cluster.lead(1);
        writes.write(1);
        writes.awaitCommitted();
        var leaders = cluster.leaders(1);
        cluster.kill(3);
        var segment = openSegment(3, "data-0");
        emptyOpenSegments(3);

        // When
        cluster.start(3);
        cluster.awaitReady(3);
        writes.awaitCommitted();

        // Then
        assertEquals(leaders, cluster.leaders(1));
        writes.assertPresent(0, 1);
        awaitProblem("raft-file-damaged", segment.toString());
        cluster.call(3, AdminMethods.HEALTH_ACKNOWLEDGE, new HealthAcknowledge.Request(null));
        cluster.awaitHealthy();
        cluster.stop(1);
        cluster.lead(3);
    }

    @ParameterizedTest
    @CsvSource({"false,true", "true,true", "false,false"})
    void keepsCommittedEntriesThatARolledBackMajorityLacks(boolean purged, boolean returnsToThem) throws Exception {
        // Given
        writeWithoutNode2();
        cluster.restore("older", 3);
        cluster.start(2, 3);
        cluster.awaitReady(2, 3);
        cluster.lead(2);
        writes.write(2);
        writes.write(3);
        cluster.lead(3);
        writes.write(4);
        if (purged) {
            writes.awaitCommitted();
            cluster.snapshot();
        }

        // When
        cluster.start(1);

        // Then
        for (var group : GROUPS) {
            awaitProblem(
                    "raft-log-diverged",
                    "node 1: the leader of " + group + " lacks.*takhin recover on this one.*takhin node reset --force");
        }
        writes.write(5);
        if (returnsToThem) {
            steps.recoverAlone(1);
            cluster.awaitHealthy();
            writes.assertPresent(0, 1);
        } else {
            steps.reset(1);
            cluster.awaitHealthy();
            writes.assertPresent(0, 2, 3, 4, 5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void reportsARolledBackMajorityThatHasUsedATermAgain(SecondHistory second) throws Exception {
        // Given: only node 1 has the first history
        form(3);
        writes.awaitCommitted();
        long term = writes.committed(1, "data-0").term() + 4;
        cluster.kill(1, 2, 3);
        cluster.save("older", 2, 3);
        cluster.start(1, 2);
        advanceTo(term, 1, 2);
        writes.produce(List.of("first", "history", "of", "the", "term"));
        writes.awaitCommitted();
        cluster.kill(1, 2);
        cluster.restore("older", 2, 3);
        cluster.start(2, 3);
        advanceTo(term, 2, 3);
        writes.produce(Collections.nCopies(second == SecondHistory.SHORTER ? 2 : 10, "second"));
        if (second == SecondHistory.IN_A_LATER_TERM || second == SecondHistory.IN_A_SNAPSHOT) {
            advanceTo(term + 2, 2, 3);
        }
        if (second == SecondHistory.IN_A_SNAPSHOT) {
            writes.produce(List.of("later"));
            writes.awaitCommitted();
            cluster.snapshot();
        }

        // When
        cluster.start(1);

        // Then
        awaitProblem("raft-log-diverged", "the leader of data-0 lacks");
    }

    /** Transfers the leadership back and forth until the data group has reached a term. */
    private void advanceTo(long term, int one, int other) {
        cluster.awaitReady(one, other);
        for (int turn = 0; writes.committed(one, "data-0").term() < term; turn++) {
            cluster.lead(turn % 2 == 0 ? one : other);
            writes.awaitCommitted();
        }
    }

    /** How the returning node meets the entries that the majority has written since its rollback. */
    enum SecondHistory {
        SHORTER,
        LONGER,
        IN_A_LATER_TERM,
        IN_A_SNAPSHOT
    }

    @Test
    void snapshotCreateFreesTheRaftLog() throws Exception {
        // Given
        form(3);
        writes.produce(Collections.nCopies(60, "x".repeat(1_000_000)));
        writes.awaitCommitted();
        long before = raftBytes(1);

        // When
        cluster.call(1, AdminMethods.SNAPSHOT_CREATE, new SnapshotCreate.Request("", false));

        // Then: only the open segment is left
        assertTrue(before > 60_000_000, before + " bytes");
        for (int id : cluster.ids()) {
            assertTrue(raftBytes(id) < 20_000_000, raftBytes(id) + " bytes");
        }
    }

    private long raftBytes(int id) throws IOException {
        try (var files = Files.walk(cluster.data(id).resolve("raft"))) {
            return files.mapToLong(file -> file.toFile().length()).sum();
        }
    }

    /** Waits until every running node reports a problem that contains a regular expression. */
    private void awaitProblem(String code, String expression) {
        var expected = Pattern.compile(expression).asPredicate();
        for (int id : cluster.running()) {
            cluster.await("node " + id + " reports " + expression, () -> expected.test(cluster.problems(id, code)));
            assertEquals(
                    Problem.of(code).orElseThrow().isWarning(),
                    cluster.health(id).reasons().stream()
                            .noneMatch(reason -> reason.code().equals(code)));
        }
    }

    private void emptyOpenSegments(int id) throws IOException {
        for (var group : GROUPS) {
            Files.write(openSegment(id, group), new byte[0]);
        }
    }

    private Path openSegment(int id, String group) throws IOException {
        try (var files = Files.newDirectoryStream(cluster.raftLog(id, group), "log_inprogress_*")) {
            return files.iterator().next();
        }
    }
}
