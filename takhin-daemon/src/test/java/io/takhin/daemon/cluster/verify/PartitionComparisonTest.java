package io.takhin.daemon.cluster.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.port.log.LogDigest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionComparisonTest {

    @Test
    void reportsAPartitionThatIsUndecidedAtTheTimeout() {
        // Given
        var id = new PartitionId(new TopicId(1, 2), 0);
        var extent = ReplicaQuery.Extent.of(id, new LogDigest.Range(0, 0, 3, 3));
        var comparison = new PartitionComparison(1, List.of(extent), _ -> "orders-0");

        // When
        comparison.add(id, Map.of(1, ReplicaHashes.Hashed.OUTDATED));

        // Then
        assertFalse(comparison.replica(1).same());
        assertEquals(
                "partition orders-0 kept changing until the timeout",
                comparison.replica(1).problem());
    }
}
