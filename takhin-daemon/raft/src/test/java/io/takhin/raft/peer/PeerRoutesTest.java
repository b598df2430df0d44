package io.takhin.raft.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.raft.RaftMember;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The choice of the route to node 2, which has not answered. */
class PeerRoutesTest {

    private static final int DIRECT = 0;
    private static final List<RaftMember> MEMBERS = IntStream.of(2, 3, 4)
            .mapToObj(id -> new RaftMember(id, "host:" + id))
            .toList();

    private final PeerRoutes routes = new PeerRoutes();
    private final List<Integer> probed = new ArrayList<>();

    PeerRoutesTest() {
        routes.members(() -> MEMBERS);
    }

    @Test
    void usesTheFirstRelayThatReachesThePeer() {
        // When
        check(Set.of(4));

        // Then
        assertEquals(Map.of(2, 4), routes.relayed());
    }

    @Test
    void staysDirectIfThePeerWasOnlySlow() {
        // When
        check(Set.of(DIRECT, 3, 4));

        // Then
        assertEquals(Map.of(), routes.relayed());
    }

    @Test
    void staysDirectIfNobodyReachesThePeer() {
        // When
        check(Set.of());

        // Then
        assertEquals(Map.of(), routes.relayed());
        assertEquals(List.of(3, 4), probed);
    }

    @Test
    void replacesARelayThatFails() {
        // Given
        check(Set.of(3));

        // When
        check(Set.of(4));

        // Then
        assertEquals(Map.of(2, 4), routes.relayed());
    }

    @Test
    void givesUpTheRelayOfAPeerThatIsDown() {
        // Given
        check(Set.of(3));

        // When
        check(Set.of());

        // Then
        assertEquals(Map.of(), routes.relayed());
    }

    @Test
    void returnsOnlyToALinkThatWorksRepeatedly() {
        // Given
        check(Set.of(3));

        // When: the link flaps
        for (int round = 0; round < PeerRoutes.HANDSHAKES_TO_RETURN; round++) {
            check(Set.of(3, DIRECT));
            check(Set.of(3));
        }
        var flapping = routes.relayed();
        for (int round = 0; round < PeerRoutes.HANDSHAKES_TO_RETURN; round++) {
            check(Set.of(3, DIRECT));
        }

        // Then
        assertEquals(Map.of(2, 3), flapping);
        assertEquals(Map.of(), routes.relayed());
    }

    @Test
    void findsAndKeepsARelayWhoseHandshakesAreSlow() {
        // Given
        PeerRoutes.Probe slow = (relay, timeout) -> relay != null && timeout.toSeconds() >= 3;

        // When
        for (int hour = 0; hour < 4; hour++) {
            routes.to(2).check(System.nanoTime() + TimeUnit.HOURS.toNanos(hour), MEMBERS, slow);
        }

        // Then
        assertEquals(Map.of(2, 3), routes.relayed());
    }

    @Test
    void relaysOnlyToMembers() {
        assertThrows(PeerRefusalException.class, () -> routes.member(5));
    }

    private void check(Set<Integer> working) {
        routes.to(2).check(System.nanoTime(), MEMBERS, (relay, _) -> {
            int route = relay == null ? DIRECT : relay.id();
            probed.add(route);
            return working.contains(route);
        });
    }
}
