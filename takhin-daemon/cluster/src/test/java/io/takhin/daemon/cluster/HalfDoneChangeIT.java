package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.port.Records;
import io.takhin.raft.RaftMember;
import io.takhin.raft.file.RaftGroupSeed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Membership changes that were interrupted. */
class HalfDoneChangeIT {

    private static final int GROUPS = 2;

    @TempDir
    Path directory;

    @Test
    void isEndedWhenTheNewcomerLeadsTheMetadataAndHasNoDataGroup() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, GROUPS)) {
            // Given: no replica moves to the new node
            var stop = MetadataGroup.toBytes(new MetadataCommand.Balance(false, null));
            Records.done(metadata(cluster).client().command(stop, RaftCluster.AWAIT_TIMEOUT));
            var before = cluster.membership();
            var newcomer = cluster.startNewcomer(4);
            var after = before.withVoter(newcomer);
            join(cluster, after);
            transfer(cluster, newcomer);

            // When
            var change = new MembershipChange("one", "add-voter 4", List.of(after), 0, before, before, false, 0);
            var start = MetadataGroup.toBytes(new MetadataCommand.StartChange(change, ""));
            Records.done(cluster.node(1).groups.metadata().client().command(start, RaftCluster.AWAIT_TIMEOUT));

            // Then
            RaftFixture.await(
                    "its end",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> control(cluster).last().equals(change.id()));
            assertFalse(control(cluster).lastFailed());
            assertEquals(List.of(2, 2, 3), followers(cluster));
        }
    }

    private static void join(RaftCluster cluster, Membership members) throws IOException {
        metadata(cluster).changeMembers(leader(cluster), cluster.membership(), members);
    }

    private static void transfer(RaftCluster cluster, NodeAddress to) throws IOException {
        metadata(cluster).transferLeadership(leader(cluster), to.id(), RaftCluster.AWAIT_TIMEOUT);
    }

    private static RaftGroupMember<?> metadata(RaftCluster cluster) {
        return cluster.node(1).groups.metadata();
    }

    private static RaftMember leader(RaftCluster cluster) {
        int id = Integer.parseInt(
                String.valueOf(cluster.node(1).admin().leaders().leader()));
        return cluster.membership()
                .member(id)
                .map(node -> new RaftMember(id, node.raft()))
                .orElseThrow();
    }

    private static ClusterControl control(RaftCluster cluster) {
        return cluster.node(1).metadata().control();
    }

    /** The number of followers of each group's leader. */
    private static List<Integer> followers(RaftCluster cluster) {
        return cluster.nodes().values().stream()
                .flatMap(node -> node.raftGroups().stream())
                .filter(group -> group.role().equals("leader"))
                .map(group -> group.followers().size())
                .sorted()
                .toList();
    }

    @Test
    void aNodeStartsAfterItWasKilledWhileItCreatedOneReplicaAndDeletedAnother() throws IOException {
        try (var one = RaftCluster.start(directory.resolve("one"), 1, 1)) {
            // Given
            one.stop(1);
            var hosted = HostedDataGroups.in(one.directory(1), 1);
            hosted.opened(5);
            hosted.left(5);
            hosted.opening(6);
            var ids = new RaftGroupIds(RaftFixture.CLUSTER_ID, 1);
            var raft = one.directory(1).resolve("raft");
            Files.createDirectories(raft.resolve(ids.data(5).toString()).resolve("current"));
            RaftGroupSeed.create(raft, raft.resolve("first"), ids.data(6), ids.logId(ids.data(6), 1), List.of());

            // When
            one.startNode(1);

            // Then
            one.awaitReady();
            assertFalse(Files.exists(raft.resolve(ids.data(5).toString())));
            assertTrue(hosted.isFirst(6), "it can still be an initial voter");
        }
    }
}
