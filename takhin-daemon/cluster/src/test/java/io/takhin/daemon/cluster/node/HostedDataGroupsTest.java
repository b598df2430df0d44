package io.takhin.daemon.cluster.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostedDataGroupsTest {

    @TempDir
    private Path directory;

    @Test
    void staysSmallAndNeverTakesAFormerReplicaForTheFirstOne() throws IOException {
        long seed = Long.getLong("takhin.seed", 1);
        var random = new Random(seed);
        var hosted = HostedDataGroups.in(directory, 1);
        var former = new HashSet<Integer>();
        for (int newest = 1; newest <= 150; newest++) {
            // Given: a new data group, or an old one that moves through this node
            assertTrue(hosted.isFirst(newest), "seed " + seed);
            int group = random.nextInt(4) == 0 ? 1 + random.nextInt(newest) : newest;

            // When
            hosted.opened(group);
            hosted.left(group);
            former.add(group);

            // Then
            var restarted = HostedDataGroups.in(directory, 1);
            assertTrue(restarted.remnants().contains(group), "seed " + seed);
            assertFalse(former.stream().anyMatch(restarted::isFirst), "seed " + seed);
            assertTrue(Files.size(directory.resolve(HostedDataGroups.FILE)) < 300, "seed " + seed);
        }
    }
}
