package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.ClusterView;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RackLossesTest {

    private static final TopicState ORDERS =
            new TopicState(new TopicId(9, 1), "orders", List.of(0), 3, new TreeMap<>(), 1, null);

    @Test
    void warnsOfTheRackThatHoldsTheMajorityOfTheMetadata() {
        assertEquals(
                List.of("the loss of rack a would stop the whole cluster: it has 3 of the 5 voters of the metadata;"
                        + " the cluster is choosing the voters by rack"),
                warnings("aaabc", Set.of(), List.of(1, 4, 5)));
    }

    @Test
    void isSilentIfEveryRackCanBeLostOrThereIsOnlyOne() {
        assertEquals(List.of(), warnings("aaabc", Set.of(2, 3), List.of(2, 4, 5)));
        assertEquals(List.of(), warnings("aabbc", Set.of(), List.of(1, 2, 3, 4, 5)));
        assertEquals(List.of(), warnings("aaaaa", Set.of(), List.of(1, 2, 3)));
    }

    @Test
    void namesWhatEachOfTwoRacksCosts() {
        assertEquals(
                List.of(
                        "the loss of rack a would stop the whole cluster: it has 3 of the 5 voters of the metadata;"
                                + " add a node in a third rack",
                        "the loss of rack b would stop partition orders-0; add a node in a third rack"),
                warnings("aaabb", Set.of(), List.of(1, 4, 5)));
    }

    @Test
    void namesPartitionsWithOneTwoOrFiveReplicas() {
        assertEquals(List.of("b"), racks(warnings("aaabc", Set.of(2, 3), List.of(4))));
        assertEquals(List.of("a", "c"), racks(warnings("aaabc", Set.of(2, 3), List.of(2, 5))));
        assertEquals(List.of("a"), racks(warnings("aaabc", Set.of(2, 3), List.of(1, 2, 3, 4, 5))));
    }

    private static List<String> racks(List<String> warnings) {
        return warnings.stream()
                .map(text -> text.replaceFirst("the loss of rack (.) would stop partition orders-0; .*", "$1"))
                .toList();
    }

    /** The warnings for nodes in these racks, from node 1 on, and a partition with these replicas. */
    private static List<String> warnings(String racks, Set<Integer> standbys, List<Integer> replicas) {
        var losses = new RackLosses(IntStream.rangeClosed(1, racks.length())
                .mapToObj(id -> new ClusterView.Node(
                        id,
                        "",
                        "",
                        "",
                        !standbys.contains(id),
                        true,
                        "",
                        0,
                        Map.of(),
                        racks.substring(id - 1, id),
                        Map.of()))
                .toList());
        losses.add(ORDERS, 0, replicas);
        return losses.warnings().stream().map(Health.Reason::message).toList();
    }
}
