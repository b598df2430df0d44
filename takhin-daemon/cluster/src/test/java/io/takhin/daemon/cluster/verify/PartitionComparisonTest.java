package io.takhin.daemon.cluster.verify;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.member.ClusterVerify;
import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Applied;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashed;
import io.takhin.daemon.cluster.verify.ReplicaHashes.Hashes;
import io.takhin.daemon.port.log.LogDigest;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PartitionComparisonTest {

    private static final ReplicaQuery.Extent EXTENT =
            ReplicaQuery.Extent.of(new PartitionId(new TopicId(7, 1), 0), new LogDigest.Range(0, 0, 9, 9));

    /** Three replicas of one compacted partition. */
    private record Replicas(Hashes first, Hashes second, Hashes third) implements ComparedReplicas {
        @Override
        public Map<Integer, Applied> applied(long index) {
            var applied = new Applied(1, List.of(EXTENT), List.of());
            return Map.of(1, applied, 2, applied, 3, applied);
        }

        @Override
        public Map<Integer, Hashes> hashes(ReplicaQuery.Hash query) {
            return Map.of(1, first, 2, second, 3, third);
        }

        @Override
        public boolean isLate() {
            return false;
        }
    }

    private static Hashes hashes(String hash, int oversized) {
        return new Hashes(1, List.of(Hashed.of(new LogDigest(hash, 100, 9, true, oversized))));
    }

    private static List<String> results(Replicas replicas) {
        return new PartitionComparison(replicas, _ -> "kv-0")
                .run("data-1", 1).replicas().stream()
                        .map(ClusterVerify.Replica::toString)
                        .toList();
    }

    @Test
    void nodesWithSmallerHeapsDoNotOutvoteOneThatReadsAllBatches() {
        // When
        var results = results(new Replicas(hashes("a", 0), hashes("b", 1), hashes("b", 1)));

        // Then
        assertFalse(results.getFirst().contains("kv-0"), results::toString);
        assertTrue(results.get(1).contains("kv-0 was not compared"), results::toString);
        assertTrue(results.get(2).contains("kv-0 was not compared"), results::toString);
    }

    @Test
    void comparesNodesThatReadTheSameBatches() {
        // When
        var results = results(new Replicas(hashes("a", 1), hashes("b", 1), hashes("b", 1)));

        // Then
        assertEquals(
                List.of(true, false, false),
                results.stream().map(result -> result.contains("kv-0 differs")).toList());
    }
}
