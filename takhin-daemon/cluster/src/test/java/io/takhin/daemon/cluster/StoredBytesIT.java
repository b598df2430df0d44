package io.takhin.daemon.cluster;

import static io.takhin.daemon.port.Records.done;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sizes that {@code node list} shows. */
class StoredBytesIT {

    private static List<Long> sizes(RaftCluster cluster) {
        return cluster.node(1).admin().members().nodes().stream()
                .map(NodeList.Node::storedBytes)
                .toList();
    }

    @Test
    void sizesAreUnknownUntilARestartedNodeHasCaughtUp(@TempDir Path directory) throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var id = done(cluster.node(1).createTopic(new NewTopic("orders", 1, 3, Map.of()), ChangeOptions.DEFAULT))
                    .partition(0);
            done(cluster.node(1).append(id, Records.durable(Records.batch("record"))));
            List.of(1, 2, 3).forEach(cluster::stop);

            // When
            cluster.startNode(1);

            // Then
            assertEquals(List.of(-1L, -1L, -1L), sizes(cluster));
            cluster.startNode(2);
            RaftFixture.await(
                    "the sizes",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> sizes(cluster).stream().allMatch(bytes -> bytes > 0));
        }
    }
}
