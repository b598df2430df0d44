package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.cluster.status.NodeStatus.Configuration;
import io.takhin.daemon.port.NodeCondition;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What node 1 knows about other nodes. */
class FormerMembersTest {

    private static final Configuration WITH_3 = configuration(10, 1, 2, 3);
    private static final Configuration WITHOUT_3 = configuration(20, 1, 2, 4);

    private Instant now = Instant.EPOCH.plusSeconds(1000);
    private final FormerMembers former = new FormerMembers(() -> now);
    private Configuration own = WITH_3;

    private static Configuration configuration(long index, Integer... voters) {
        return new Configuration(index, true, List.of(voters), List.of(), List.of(), List.of());
    }

    private static NodeStatus status(int node, Configuration configuration) {
        return new NodeStatus(
                node,
                "",
                "",
                "",
                "start",
                NodeCondition.GOOD,
                Map.of(),
                "cluster",
                configuration,
                "",
                false,
                List.of(),
                null,
                null,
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

    /** Lets a minute pass in which these members answer. */
    private void aMinuteWith(NodeStatus... others) {
        for (int second = 0; second < 60; second++) {
            now = now.plusSeconds(1);
            former.update(1, () -> own, List.of(others));
        }
    }

    @Test
    void hasARemovedNodeAfterAWhile() {
        // Given
        aMinuteWith(status(2, WITH_3), status(3, WITH_3));
        boolean before = former.has(3);

        // When
        own = WITHOUT_3;
        former.update(1, () -> own, List.of(status(2, WITHOUT_3)));
        boolean atOnce = former.has(3);
        aMinuteWith(status(2, WITHOUT_3), status(4, WITHOUT_3));

        // Then
        assertFalse(before);
        assertFalse(atOnce, "it completes the requests of its clients");
        assertTrue(former.has(3));
        assertTrue(Stream.of(1, 2, 4).noneMatch(former::has));
    }

    @Test
    void hasNobodyWhileItMayNotKnowTheMembers() {
        // When: only a minority answers
        own = WITHOUT_3;
        aMinuteWith();
        boolean isolated = former.has(3);

        // When: another member knows a newer configuration, whose leader may be node 3
        aMinuteWith(status(2, configuration(30, 1, 2, 3)), status(4, WITHOUT_3));

        // Then
        assertFalse(isolated);
        assertFalse(former.has(3));
        assertFalse(former.has(5));
    }

    @Test
    void hasNobodyAfterAPause() {
        // Given
        own = WITHOUT_3;
        aMinuteWith(status(2, WITHOUT_3), status(4, WITHOUT_3));
        boolean before = former.has(3);

        // When: nothing was compared meanwhile, so node 3 may be a member again
        now = now.plusSeconds(10);

        // Then
        assertTrue(before);
        assertFalse(former.has(3));
    }

    @Test
    void doesNotHaveANodeThatIsBeingAdded() {
        // Given
        aMinuteWith(status(2, WITH_3), status(3, WITH_3));
        boolean before = former.has(4);

        // When: its first requests arrive before the next update
        own = new Configuration(10, true, List.of(1, 2, 3), List.of(), List.of(1, 2, 3, 4), List.of());

        // Then
        assertTrue(before);
        assertFalse(former.has(4));
    }
}
