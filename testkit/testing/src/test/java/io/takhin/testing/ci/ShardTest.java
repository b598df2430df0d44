package io.takhin.testing.ci;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ShardTest {

    @ParameterizedTest
    @ValueSource(strings = {"KillIT", "DiskIT", "ClusterFaultsIT", "PlacementSimulationTest"})
    void runsAClassInExactlyTheShardThatChecksItsPromises(String testClass) {
        // Given
        var shards =
                IntStream.rangeClosed(1, 4).mapToObj(n -> Shard.parse(n + "/4")).toList();
        var source = Path.of("a", testClass + ".java");

        // When
        var running = shards.stream()
                .filter(shard -> !shard.excludes(Stream.of(source)).contains("**/" + testClass + ".java"))
                .toList();

        // Then
        assertEquals(1, running.size());
        assertEquals(shards.stream().filter(shard -> shard.contains(testClass)).toList(), running);
    }

    @Test
    void excludesNothingFromARunThatIsNotDivided() {
        assertEquals(List.of(), Shard.ALL.excludes(Stream.of(Path.of("KillIT.java"), Path.of("DiskIT.java"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0/4", "5/4", "4", ""})
    void refusesAShardThatDoesNotExist(String text) {
        assertThrows(IllegalArgumentException.class, () -> Shard.parse(text));
    }
}
