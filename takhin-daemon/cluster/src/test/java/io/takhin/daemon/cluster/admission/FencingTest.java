package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.net.NodeTls;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.node.ClusterIds;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.RecordedFaults;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerClaim;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Which of two clusters yields. */
class FencingTest {

    private static final Instant FOUNDED = Instant.parse("2030-01-01T00:00:00Z");
    private static final String OWN = ClusterIds.draw(FOUNDED);
    private static final String EARLIER = ClusterIds.draw(FOUNDED.minusMillis(1));
    private static final String RESTORED = new IdSource().draw().toString();

    @TempDir
    private Path directory;

    private final Refusals refusals = new Refusals(() -> 0);
    private Instant now = FOUNDED;

    private Fencing node1(String clusterId, boolean configured, NodeIdentity.Stage stage, NodeTls tls) {
        var options = new RaftOptions(
                1, "a:1", "a:1", clusterId, configured, 1, Map.of(), directory, 3, 1, RaftOptions.Tuning.DEFAULT, tls);
        var identity = NodeIdentity.onlyVoter(1, clusterId, 1, "a:1").at(stage);
        return new Fencing(
                identity,
                options,
                new KnownIncarnations(directory, List.of()),
                refusals,
                () -> now,
                new RecordedFaults());
    }

    private boolean yields(String own, boolean configured, String theirs, int wanted) {
        return node1(own, configured, NodeIdentity.Stage.FORMED, NodeTls.NONE)
                .mustYieldTo(new PeerClaim(theirs, 4, wanted));
    }

    @Test
    void onlyTheYoungerClusterYields() {
        assertTrue(yields(OWN, false, EARLIER, 1));
        assertFalse(yields(EARLIER, false, OWN, 1));
        assertFalse(yields(OWN, false, OWN, 1));
        assertFalse(yields(OWN, false, "", 1));
    }

    @Test
    void aRestoredClusterDoesNotYieldToAMachineOfTheLostOne() {
        assertFalse(yields(RESTORED, false, EARLIER, 1));
        assertTrue(yields(OWN, false, RESTORED, 1));
    }

    @Test
    void aMistypedAddressOrAConfiguredClusterIdStopsNothing() {
        assertFalse(yields(OWN, false, EARLIER, RaftMember.UNKNOWN));
        assertFalse(yields(OWN, false, EARLIER, 2));
        assertFalse(yields(OWN, true, EARLIER, 1));
    }

    @Test
    void aNodeFollowsAMemberThatYieldsUnlessItsClusterIdIsConfigured() {
        // Given
        var configured = node1(OWN, true, NodeIdentity.Stage.FORMED, NodeTls.NONE);
        var usual = node1(OWN, false, NodeIdentity.Stage.FORMED, NodeTls.NONE);

        // When
        List.of(configured, usual).forEach(node -> node.memberYielded(2, EARLIER));

        // Then
        assertFalse(configured.isFenced());
        assertEquals(Optional.of(EARLIER), usual.yieldedTo());
    }

    @Test
    void aStrangerCanStopASecuredClusterOnlyWhileItIsFounded() throws IOException {
        // Given
        var tls = NodeCertificates.open(directory, Set.of(), Duration.ofDays(1), () -> now);
        tls.require();
        var late = node1(OWN, false, NodeIdentity.Stage.MEMBER, tls);
        now = now.plusSeconds(10);
        var restarted = node1(OWN, false, NodeIdentity.Stage.FORMED, tls);
        var founding = node1(OWN, false, NodeIdentity.Stage.MEMBER, tls);

        // When
        List.of(late, restarted, founding).forEach(node -> node.claimed(new PeerClaim(EARLIER, 4, 1)));

        // Then
        assertTrue(founding.isFenced());
        assertFalse(late.isFenced());
        assertFalse(restarted.isFenced());
        assertTrue(refusals.recent().getFirst().contains("a member of an earlier cluster"));
    }
}
