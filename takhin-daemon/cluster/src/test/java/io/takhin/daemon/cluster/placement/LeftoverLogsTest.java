package io.takhin.daemon.cluster.placement;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LeftoverLogsTest {

    private static final TopicId ORDERS = new TopicId(1, 0);

    private final LeftoverLogs logs = new LeftoverLogs();
    private MetadataImage image = MetadataImage.EMPTY;

    /** Partition 0 is in data group 0 on nodes 1 to 3, and partition 1 in data group 1 on nodes 2 to 4. */
    @BeforeEach
    void twoGroups() {
        decide(new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", 2, List.of(1, 2, 3, 4)));
        decide(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null));
        decide(new MetadataCommand.CreateTopic(ORDERS, "orders", 2, 3, Map.of(), 0, null));

        var placed = image.control().placed();
        decide(new MetadataCommand.PlaceGroups(
                List.of(placed.get(0).on(List.of(1, 2, 3)), placed.get(1).on(List.of(2, 3, 4)))));
    }

    @Test
    void findsALogThatBelongsElsewhereTheSecondTime() {
        var groups = List.of(DataGroupImage.empty(0));

        assertEquals(List.of(), logs.find(image, 1, groups, _ -> true));
        assertEquals(List.of(new PartitionId(ORDERS, 1)), logs.find(image, 1, groups, _ -> true));
    }

    @Test
    void leavesALogToAReplicaThatIsStillAMemberOrHasNotHandedItOverYet() {
        var before = new TopicState(ORDERS, "orders", List.of(0, 0), 3, new TreeMap<>(), 0, null);

        for (var group :
                List.of(DataGroupImage.empty(1), DataGroupImage.empty(0).with(before, 1))) {
            logs.find(image, 1, List.of(group), _ -> true);
            assertEquals(List.of(), logs.find(image, 1, List.of(group), _ -> true));
        }
    }

    private void decide(MetadataCommand command) {
        image = image.with(assertInstanceOf(Decision.Accepted.class, MetadataMachine.decide(image, command))
                .events());
    }
}
