package io.takhin.daemon.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class DeletionDefaultsTest {

    private static final Map<String, String> SHORT = Map.of("retention.ms", "1");
    private static final Map<String, String> LONG = Map.of("retention.ms", "-1");
    private static final TopicState TOPIC =
            new TopicState(new TopicId(1, 2), "orders", List.of(0, 0), 3, new TreeMap<>(), 5, null);

    @TempDir
    private Path directory;

    static IntStream seeds() {
        return IntStream.rangeClosed(1, 30);
    }

    private static NodeStatus.Configuration voters(List<Integer> ids) {
        return new NodeStatus.Configuration(1, true, ids, List.of(), List.of(), List.of());
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void aDefaultAppliesExactlyWhileAMajorityHasAnsweredAndNoLastAnswerDiffers(int seed) {
        var random = new Random(seed);
        var node = new DeletionDefaults(directory);
        var reported = new HashMap<>(Map.of(1, SHORT));
        var differing = new HashSet<Integer>();
        for (int step = 0; step < 40; step++) {
            // When
            int id = 1 + random.nextInt(5);
            if (id == 1) {
                node = new DeletionDefaults(directory);
                reported.keySet().retainAll(List.of(1));
            } else if (random.nextInt(4) == 0) {
                reported.put(id, LONG);
                differing.add(id);
            } else {
                reported.put(id, SHORT);
                differing.remove(id);
            }
            node.update(1, voters(List.of(1, 2, 3, 4, 5)), reported);

            // Then
            assertEquals(reported.size() >= 3 && differing.isEmpty(), node.allowRetention(TOPIC));
            assertEquals(reported.size() >= 3, node.allowRetention(TOPIC.withConfigs(SHORT)));
            assertEquals(reported.size() >= 3, node.allowCompaction(TOPIC));
            assertEquals(differing.isEmpty(), node.problems().isEmpty());
        }
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void theDefaultOfOneNodeNeedsAnOperatorHoweverTheOthersLeave(int seed) throws IOException {
        // Given
        var random = new Random(seed);
        var node = new DeletionDefaults(directory);
        var ids = new ArrayList<>(List.of(1, 2, 3, 4, 5));
        var reported = Map.of(1, SHORT, 2, LONG, 3, LONG, 4, LONG, 5, LONG);
        node.update(1, voters(ids), reported);

        while (ids.size() > 1) {
            // When
            ids.subList(random.nextInt(1, ids.size()), ids.size()).clear();
            if (random.nextBoolean()) {
                node = new DeletionDefaults(directory);
                reported = Map.of(1, SHORT);
            }
            node.update(1, voters(ids), reported);

            // Then
            assertFalse(node.allowRetention(TOPIC));
        }
        var file = directory.resolve(DeletionDefaults.FILE);
        assertTrue(node.problems().getFirst().message().contains("delete " + file));
        Files.delete(file);
        node.update(1, voters(ids), reported);
        assertTrue(node.allowRetention(TOPIC));
    }

    @Test
    void theRemovalOfTheOnlyNodeThatDiffersResumesCompaction() {
        // Given
        var node = new DeletionDefaults(directory);
        var compact = Map.of("cleanup.policy", "compact");
        var reported = Map.of(1, compact, 2, compact, 3, Map.of("cleanup.policy", "delete"));
        node.update(1, voters(List.of(1, 2, 3)), reported);
        assertFalse(node.allowCompaction(TOPIC));

        // When
        node.update(1, voters(List.of(1, 2)), reported);

        // Then
        assertTrue(node.allowCompaction(TOPIC));
        assertFalse(Files.exists(directory.resolve(DeletionDefaults.FILE)));
    }
}
