package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class InitialVotersIT {

    @Test
    void formAClusterWithTheDataGroupsOfTheLowestId(@TempDir Path directory) throws Exception {
        try (var cluster = new ProcessCluster(directory, 3)) {
            // When: each would choose another number, as on machines with different numbers of cores
            for (int id : List.of(3, 2, 1)) {
                cluster.set("TAKHIN_RAFT_DATA_GROUPS", String.valueOf(id % 3 + 1));
                cluster.startAgain(id, 1, 2, 3);
            }

            // Then
            for (int id = 1; id <= 3; id++) {
                int node = id;
                cluster.await(
                        "node " + node + " is healthy",
                        () -> cluster.health(node).problems().isEmpty());
                assertEquals(
                        List.of("metadata", "data-0", "data-1"),
                        cluster.call(node, AdminMethods.LEADER_SHOW, new LeaderShow.Request()).groups().stream()
                                .map(LeaderShow.GroupLeader::group)
                                .toList());
            }
        }
    }

    @Test
    void nodesThatJoinWithTheKeyAtTheSameTimeAreAllAdded(@TempDir Path directory) throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 1)) {
            // Given
            cluster.formWithKey();

            // When
            cluster.startAsInitialVoter(2);
            cluster.startAsInitialVoter(3);

            // Then
            cluster.await(
                    "three members",
                    () -> cluster.call(1, AdminMethods.NODE_LIST, new NodeList.Request())
                                    .nodes()
                                    .size()
                            == 3);
            cluster.awaitReady(1, 2, 3);
        }
    }
}
