package io.takhin.daemon.cluster;

import static io.takhin.daemon.cluster.RaftCluster.AWAIT_TIMEOUT;
import static io.takhin.daemon.cluster.RaftFixture.await;

import io.takhin.common.Pause;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeAdd;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Nodes move to other Raft addresses while a cluster grows. Whichever node leads, each Raft configuration must end up
 * with the addresses at which its members listen, and no membership change may fail because of that.
 */
@Tag("long")
class MovingNodesIT {

    private final Map<Integer, String> addresses = new TreeMap<>();

    @Test
    void configurationsFollowTheNodes(@TempDir Path directory) throws Exception {
        long seed = Long.getLong("takhin.seed", 1);
        System.out.println("-Dtakhin.seed=" + seed);
        var random = new Random(seed);
        try (var cluster = RaftCluster.start(directory, 1, 1)) {
            for (int size = 1; size <= 3; size++) {
                // When
                int moved = 1 + random.nextInt(size);
                addresses.put(moved, cluster.move(moved));
                if (size == 2 || random.nextBoolean()) {
                    cluster.node(moved)
                            .admin()
                            .transfer(new LeaderTransfer.Request(String.valueOf(moved), false), AWAIT_TIMEOUT);
                }
                Pause.of(Duration.ofMillis(random.nextInt(3_000)));
                var newcomer = cluster.startNewcomer(size + 1);
                addresses.put(newcomer.id(), newcomer.raft());
                var request = new NodeAdd.Request(String.valueOf(newcomer.id()), newcomer.raft(), false, false, false);
                cluster.node(1 + random.nextInt(size)).admin().add(request, AWAIT_TIMEOUT);

                // Then
                await(
                        "all Raft configurations have " + addresses,
                        AWAIT_TIMEOUT,
                        () -> cluster.nodes().values().stream()
                                .flatMap(node -> node.groups.all())
                                .flatMap(group -> group.membership().all())
                                .allMatch(member -> member.raft().equals(addresses.get(member.id()))));
            }
        }
    }
}
