package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.RecoveryEpoch;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The peers that node 1 of a cluster admits. */
class PeerRegistryTest {

    private static final String CLUSTER = "dGFraGluLXRlc3QtY2x1cw";
    private static final String ADDRESS = "db1:7000";

    @TempDir
    private Path directory;

    private PeerRegistry registry;

    @BeforeEach
    void open() {
        registry = registry();
    }

    private PeerRegistry registry() {
        var options = new RaftOptions(
                1,
                ADDRESS,
                ADDRESS,
                CLUSTER,
                false,
                1,
                Map.of(),
                directory,
                3,
                1,
                RaftOptions.Tuning.DEFAULT,
                NodeTls.NONE);
        var identity = new NodeIdentity(
                1,
                CLUSTER,
                1,
                List.of(),
                "first",
                NodeIdentity.Stage.FORMED,
                RecoveryEpoch.FIRST,
                null,
                null,
                List.of(),
                0,
                1);
        return new PeerRegistry(
                identity,
                options,
                new KnownIncarnations(directory, List.of()),
                InstantSource.system(),
                new RecordedFaults());
    }

    private static PeerIdentity node(int id, String incarnation, String start, String address) {
        return new PeerIdentity(
                CLUSTER, id, incarnation, 0, start, address, Map.of("data-0", 100L), null, List.of(), null);
    }

    private static PeerIdentity node2(String start) {
        return node(2, "second", start, "db2:7000");
    }

    private String check(PeerIdentity peer) {
        return registry.checkCaller(peer, 1);
    }

    @Test
    void admitsMembersAndWhoBelongsToNoClusterYet() {
        assertEquals("", check(node2("a")));
        assertEquals("", check(PeerIdentity.joining(7, "db7:7000")));
        assertEquals(List.of(), registry.problems());
    }

    @Test
    void refusesAnotherClusterWithoutAdvisingToResetWhatMayBeALastCopy() {
        // When: a node starts with an old disk
        var refusal =
                check(new PeerIdentity("other", 2, "second", 0, "a", "db2:7000", Map.of(), null, List.of(), null));

        // Then
        assertTrue(refusal.contains("belongs to cluster other"), refusal);
        assertFalse(refusal.contains("takhin node reset"), refusal);
        assertEquals(List.of(refusal), registry.problems());
    }

    @Test
    void refusesACopyOfItsOwnDirectoryAndItsOwnIdUsedTwice() {
        assertTrue(check(node(1, "first", "b", "db4:7000")).contains("a copy of its data directory"));
        assertTrue(check(node(1, "fifth", "b", "db4:7000")).contains("is used twice"));
    }

    @Test
    void refusesACopyOfARunningMemberAndAdmitsItsNextProcess() {
        // Given
        check(node2("a"));
        registry.connected(node2("a"));

        // When
        var copy = check(node2("b"));
        registry.disconnected(node2("a"));

        // Then
        assertTrue(copy.contains("already runs at db2:7000"), copy);
        assertEquals("", check(node2("b")), "it was started again");
    }

    @Test
    void refusesAMemberWhoseDiskIsOlderThanWhatItHad() {
        // Given
        check(node2("a"));
        registry.statusReceived(status(node2("a"), 200));

        // When: a node is restored from an old image
        var refusal = check(node2("b"));

        // Then
        assertTrue(refusal.contains("it has data-0 up to entry 100, but had 200"), refusal);
    }

    @Test
    void admitsAMemberWithAShorterLogOnlyIfThatLogIsSuspect() {
        // Given
        check(node2("a"));
        registry.statusReceived(status(node2("a"), 200));

        // When
        var otherLog = check(suspectNode2("metadata"));
        var sameLog = check(suspectNode2("data-0"));

        // Then
        assertTrue(otherLog.contains("older disk"), otherLog);
        assertEquals("", sameLog);
    }

    private static PeerIdentity suspectNode2(String group) {
        return new PeerIdentity(
                CLUSTER, 2, "second", 0, "b", "db2:7000", Map.of("data-0", 100L), null, List.of(group), null);
    }

    @Test
    void reportsNoProblemWhileAMemberOpensItsLogs() {
        // Given
        check(node2("a"));
        registry.statusReceived(status(node2("a"), 100));

        // When: it was started again, and answers before its logs are open
        var refusal =
                check(new PeerIdentity(CLUSTER, 2, "second", 0, "b", "db2:7000", Map.of(), null, List.of(), null));

        // Then
        assertTrue(refusal.contains("is starting"), refusal);
        assertEquals(List.of(), registry.problems());
    }

    @Test
    void admitsAMemberThatHasRemovedAReplica() {
        // Given
        check(node2("a"));
        registry.statusReceived(status(node2("a"), 100));

        // When
        var refusal = check(new PeerIdentity(
                CLUSTER, 2, "second", 0, "b", "db2:7000", Map.of("metadata", 7L), null, List.of(), null));

        // Then
        assertEquals("", refusal);
    }

    @Test
    void refusesAnIncarnationThatTheClusterDidNotAdd() {
        // Given
        check(node2("a"));

        // When
        var refusal = check(node(2, "unknown", "b", "db2:7000"));
        registry = registry();

        // Then
        assertTrue(refusal.contains("does not know"), refusal);
        assertFalse(check(node(2, "unknown", "b", "db2:7000")).isEmpty(), "it is remembered");
        var added = new PeerIdentity(CLUSTER, 2, "added", 17, "c", "db2:7000", Map.of(), null, List.of(), null);
        assertEquals("", check(added));
        assertFalse(check(node2("d")).isEmpty(), "the one before it");
    }

    @Test
    void aNodeThatWasAddedAfterARecoveryReplacesOneWithAHigherIndexInTheLostLog() {
        // Given
        var successor = added(new RecoveryEpoch(1, List.of(1)), 4200);
        check(successor);

        // When
        var refusal = check(added(RecoveryEpoch.FIRST, 5000));

        // Then
        assertTrue(refusal.contains("was given to a newer node"), refusal);
        assertEquals("", check(successor));
    }

    private static PeerIdentity added(RecoveryEpoch epoch, long index) {
        var node = NodeIdentity.fresh(3, CLUSTER, 0, List.of(), NodeIdentity.Stage.MEMBER)
                .joined(epoch, index);
        return new PeerIdentity(
                CLUSTER,
                3,
                node.incarnation(),
                node.joinedIndex(),
                "a",
                "db3:7000",
                Map.of(),
                null,
                List.of(),
                node.established());
    }

    @Test
    void followsMembersThatSwapTheirAddresses() {
        // Given
        check(node2("a"));
        check(node(3, "third", "a", "db3:7000"));

        // When
        assertEquals("", check(node(2, "second", "b", "db3:7000")));
        assertEquals("", check(node(3, "third", "b", "db2:7000")));

        // Then
        assertEquals("db3:7000", registry.addressOf(new RaftMember(2, "db2:7000")));
        assertEquals("db2:7000", registry.addressOf(new RaftMember(3, "db3:7000")));
    }

    @Test
    void saysNothingToAnotherNodeThanTheOneItWants() {
        // When
        var refusal = registry.checkAnswer(node(3, "third", "a", "db2:7000"), new RaftMember(2, "db2:7000"));
        var wanted = registry.checkCaller(node2("a"), 3);

        // Then
        assertEquals("at db2:7000 is node 3, not node 2", refusal);
        assertEquals("at db1:7000 is node 1, not node 3", wanted);
    }

    @Test
    void supportsOnlyCandidatesThatCanLeadOnceItCanLeadItself() {
        // Given
        int candidate = 2;
        check(node2("a"));
        assertTrue(registry.supports(candidate), "no node serves clients yet");

        // When
        registry.statusReceived(status(registry.self(), 100));
        boolean unknown = registry.supports(candidate);
        registry.statusReceived(status(node2("a"), 100));
        boolean serving = registry.supports(candidate);
        check(node2("b"));
        boolean restarted = registry.supports(candidate);

        // Then
        assertFalse(unknown);
        assertTrue(serving);
        assertFalse(restarted);
    }

    static NodeStatus status(PeerIdentity node, long committed) {
        return new NodeStatus(
                node.nodeId(),
                "",
                "",
                "",
                node.start(),
                NodeCondition.GOOD,
                Map.of("data-0", committed),
                CLUSTER,
                NodeStatus.Configuration.NONE,
                "",
                false,
                List.of(),
                null,
                NodeStatus.Levels.OWN,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                0,
                List.of(),
                0,
                List.of());
    }
}
