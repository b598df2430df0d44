package io.takhin.daemon.cluster.topic;

import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.port.IdSource;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DataGroupChooserTest {
    @Test
    void proposesNoTopicWithoutItsDataGroupsBeforeTheClusterIsFormatted() {
        // Given
        var command = new MetadataCommand.CreateTopic(
                new IdSource().draw(), "orders", 1, 5, Map.of(), 0, ReplicaAssignment.NONE);

        // When
        var outcome = new DataGroupChooser(null, null, null)
                .withChosenGroups(MetadataImage.EMPTY, 5, 1, ReplicaAssignment.NONE, command, command::in);

        // Then
        assertInstanceOf(Outcome.Rejected.class, outcome);
    }
}
