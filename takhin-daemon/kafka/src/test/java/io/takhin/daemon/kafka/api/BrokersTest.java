package io.takhin.daemon.kafka.api;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.port.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.network.ListenerName;
import org.junit.jupiter.api.Test;

class BrokersTest {

    private static final ListenerName DEFAULT = new ListenerName("default");
    private static final ClusterView.Node ALIVE = new ClusterView.Node(1, "a:7000", "a:9092", "a:7070", true, true);
    private static final ClusterView.Node DOWN = new ClusterView.Node(2, "b:7000", "b:9092", "b:7070", true, false);

    private static List<Integer> listed(OptionalInt controller) {
        return Brokers.of(new ClusterView("c", 1, controller, List.of(ALIVE, DOWN), true, ""), DEFAULT).stream()
                .map(Node::id)
                .toList();
    }

    @Test
    void listsReachableNodes() {
        assertEquals(List.of(1), listed(OptionalInt.of(1)));
    }

    @Test
    void returnsTheAddressesOfTheListener() {
        // Given
        var both = new ClusterView.Node(
                3, "c:7000", "c:9092", "c:7070", true, true, "", 2, Map.of("external", "[::1]:9094"), "b", Map.of());
        var view = new ClusterView("c", 1, OptionalInt.of(1), List.of(ALIVE, both), true, "");
        var external = new ListenerName("external");

        // When
        var listed = Brokers.of(view, external);

        // Then
        assertEquals(List.of(new Node(3, "::1", 9094, "b")), listed);
        assertEquals(Optional.of(new Node(3, "c", 9092, "b")), Brokers.find(view, 3, DEFAULT));
        assertEquals(Optional.empty(), Brokers.find(view, 1, external));
        assertEquals(Set.of(1), Brokers.without(view, external));
        assertEquals(Set.of(), Brokers.without(view, DEFAULT));
    }

    @Test
    void listsAllNodesWithoutALeaderBecauseThisNodeMayBeIsolated() {
        assertEquals(List.of(1, 2), listed(OptionalInt.empty()));
    }
}
