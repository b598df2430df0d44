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
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks the invariant that {@link Verification} states. */
class ComparisonSimulationTest {

    private static final long SEED = Long.getLong("takhin.seed", 1);
    private static final int SEEDS = Integer.getInteger("takhin.seeds", 100);
    private static final PartitionId ID = new PartitionId(new TopicId(1, 2), 0);

    /** Three nodes whose answers depend on their ids and on the requested index. */
    private record Scripted(IntUnaryOperator stableOffset, BiFunction<Integer, Long, Hashes> answer, boolean isLate)
            implements ComparedReplicas {
        @Override
        public Map<Integer, Applied> applied(long index) {
            return each(node -> new Applied(
                    index,
                    List.of(ReplicaQuery.Extent.of(ID, new LogDigest.Range(0, 0, stableOffset.applyAsInt(node), 3))),
                    List.of()));
        }

        @Override
        public Map<Integer, Hashes> hashes(ReplicaQuery.Hash query) {
            return each(node -> answer.apply(node, query.index()));
        }

        private static <T> Map<Integer, T> each(IntFunction<T> value) {
            return Map.of(1, value.apply(1), 2, value.apply(2), 3, value.apply(3));
        }
    }

    private static Hashes hashes(long index, String hash) {
        return new Hashes(index, List.of(Hashed.of(new LogDigest(hash, 0, 0, false, 0))));
    }

    private static ClusterVerify.Verified comparePartitions(ComparedReplicas replicas, long index) {
        return new PartitionComparison(replicas, _ -> "orders-0").run("data-0", index);
    }

    private static Set<Integer> named(ClusterVerify.Verified verified) {
        return verified.replicas().stream()
                .filter(replica -> !replica.same())
                .map(replica -> Integer.valueOf(replica.node()))
                .collect(Collectors.toSet());
    }

    @Test
    void namesTheReplicasOfAPartitionThatAreOutsideTheMajority() throws IOException {
        for (long seed = SEED; seed < SEED + SEEDS; seed++) {
            // Given
            try (var replicas = new SimulatedReplicas(seed)) {
                // When
                var verified = comparePartitions(replicas, replicas.firstIndex());

                // Then
                var expected = replicas.minorities();
                assertFalse(replicas.isLate(), "seed " + seed);
                // A trim or a deletion can end a difference between the reads of two replicas.
                for (var replica : verified.replicas()) {
                    int node = Integer.parseInt(replica.node());
                    assertTrue(
                            expected.stream().anyMatch(minority -> minority.contains(node) != replica.same()),
                            "seed " + seed + ": expected " + expected + ": " + verified);
                }
                assertTrue(!named(verified).isEmpty() || expected.contains(Set.of()), "seed " + seed);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"aaa, []", "baa, [1]", "aab, [3]", "abc, '[1, 2, 3]'"})
    void namesTheMinorityOfMetadataThatKeepsChanging(String contents, String expected) {
        // Given
        var random = new Random(SEED);
        var replicas = new Scripted(
                _ -> 3,
                (node, indexMin) -> {
                    long index = indexMin + random.nextInt(5);
                    return hashes(index, contents.substring(node - 1, node) + index);
                },
                false);

        // When
        var verified = MetadataComparison.run("metadata", replicas, 0);

        // Then
        assertEquals(expected, new TreeSet<>(named(verified)).toString(), "seed " + SEED);
    }

    @Test
    void noticesATransactionThatIsOpenOnOnlyOneReplica() {
        // Given
        var replicas = new Scripted(node -> node == 2 ? 0 : 3, (_, index) -> hashes(index, "a"), false);

        // When
        var verified = comparePartitions(replicas, 0);

        // Then
        assertEquals(Set.of(2), named(verified));
    }

    @Test
    void reportsAPartitionThatIsUndecidedAtTheTimeout() {
        // Given
        var replicas = new Scripted(_ -> 3, (_, index) -> new Hashes(index, List.of(Hashed.OUTDATED)), true);

        // When
        var verified = comparePartitions(replicas, 0);

        // Then
        assertEquals(Set.of(1, 2, 3), named(verified));
        assertEquals(
                "partition orders-0 kept changing until the timeout",
                verified.replicas().getFirst().problem());
    }

    @Test
    void reportsMetadataThatIsUndecidedAtTheTimeout() {
        // Given
        var replicas = new Scripted(_ -> 3, (node, index) -> hashes(index + node, "a" + node), true);

        // When
        var verified = MetadataComparison.run("metadata", replicas, 0);

        // Then
        assertEquals(
                "the metadata kept changing until the timeout",
                verified.replicas().getFirst().problem());
    }

    @Test
    void needsAnotherRoundIfATrimCanHideAnOpenTransaction() {
        // Given
        var open = new OffsetBounds(new LogDigest.Range(0, 0, 0, 2), new LogDigest.Range(2, 2, 2, 3));
        var ended = new OffsetBounds(new LogDigest.Range(0, 0, 2, 2), new LogDigest.Range(2, 2, 3, 3));

        // Then
        assertTrue(OffsetBounds.common(List.of(open, ended), 0).isEmpty());
    }
}
