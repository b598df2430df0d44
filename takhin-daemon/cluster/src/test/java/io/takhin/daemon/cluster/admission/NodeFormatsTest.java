package io.takhin.daemon.cluster.admission;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.security.JoinTicket;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.cluster.apply.PartitionQuery;
import io.takhin.daemon.cluster.apply.PeerAdmission;
import io.takhin.daemon.cluster.apply.RecoveryQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.PendingRecovery;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.raft.LogPosition;
import io.takhin.raft.RaftMember;
import io.takhin.raft.loss.LogReport;
import io.takhin.raft.loss.RaftMeta;
import io.takhin.raft.loss.SuspectedLoss;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.RecoveryEpoch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/**
 * The JSON files of a data directory and the JSON messages between nodes at each feature level. Files of a released
 * level are never rewritten; {@code -Dgolden.write=true} creates that of a new one.
 */
class NodeFormatsTest {

    private static final Path GOLDEN = Path.of("src/test/resources/formats/nodes-level-1.txt");

    private static final TopicId TOPIC = new TopicId(1, 2);

    private static final RecoveryEpoch EPOCH = new RecoveryEpoch(1, List.of(1, 3));
    private static final PendingRecovery PENDING = new PendingRecovery(
            new RecoveryEpoch(2, List.of(3)),
            new PendingRecovery.Members(new RaftMember(3, "b:1"), List.of(), List.of()));

    private static final List<Record> SAMPLES = List.of(
            new NodeIdentity(
                    3,
                    "c",
                    2,
                    List.of("1@a:1", "3@b:1"),
                    "i",
                    NodeIdentity.Stage.FORMED,
                    EPOCH,
                    PENDING,
                    null,
                    List.of(new RaftMember(2, "c:1")),
                    5,
                    1),
            new KnownIncarnations.Content(Map.of("1", "i"), Map.of("1", 5L), false),
            new RemovedMark(3, "c", 9, true, false),
            new PeerIdentity("c", 3, "i", 5, "s", "b:1", Map.of("data-0", 7L), null, List.of(), null),
            new NodeStatus(
                    3,
                    "b:2",
                    "b:3",
                    "0.2.0",
                    "s",
                    new NodeCondition(true, List.of(Problem.STORAGE_FULL.reason("full"))),
                    Map.of("data-0", 7L),
                    "c",
                    new NodeStatus.Configuration(4, true, List.of(1, 3), List.of(4), List.of(5), List.of(2)),
                    "m",
                    true,
                    List.of(new NodeStatus.Led("data-0", 8, List.of(new NodeStatus.Follower(1, 7, 20)), 2, null, null)),
                    new PartitionCapacity(100, "raise it"),
                    new NodeStatus.Levels(1, 2),
                    Map.of("internal", "b:4"),
                    "r",
                    null,
                    null,
                    null,
                    Map.of("default", "ssl"),
                    null,
                    null,
                    7,
                    List.of(),
                    9,
                    List.of(new NodeAddress(1, "a:5"))),
            new ReplicaQuery.NewestSnapshot(),
            new ReplicaQuery.Records(TOPIC, 1, -1, 5, 6),
            new ReplicaQuery.StartOffset(TOPIC, 1, -1),
            new ReplicaQuery.Status(),
            new ReplicaQuery.Join("c", 4, EPOCH, 5),
            new ReplicaQuery.Recovery(new RecoveryQuery.Survey()),
            new ReplicaQuery.Recovery(new RecoveryQuery.Switch(EPOCH, PENDING)),
            new ReplicaQuery.ApplyLog(),
            new ReplicaQuery.Admit("k", 3, "i"),
            new ReplicaQuery.OnPartition(TOPIC, 1, new PartitionQuery.Status()),
            new ReplicaQuery.Extents(7),
            new ReplicaQuery.Hash(7, List.of(new ReplicaQuery.Extent(TOPIC, 1, 2, 3, null, null))),
            new ReplicaQuery.TakeSnapshot(7),
            new ReplicaQuery.ReleaseLog(),
            new ReplicaQuery.ReportLog(),
            new ReplicaQuery.CanTakeOver(),
            new LogReport(
                    3,
                    new LogPosition(2, 7),
                    new LogPosition(2, 9),
                    new LogPosition(2, 6),
                    1,
                    4,
                    List.of(new RaftMember(3, "b:1"))),
            new RaftMeta(
                    2, "n1", "CAE=", new SuspectedLoss(new LogPosition(2, 7), new LogPosition(2, 9), "damaged"), 5, 77),
            new ReplicaQuery.SnapshotProgress(8, 7, "full"),
            new JoinTicket("i", "s", 4, "c", "h", List.of("a:3")),
            PeerAdmission.refused("known", "reset it"),
            new CommandReply(
                    new Rejection(Rejection.Reason.NOT_READY, "wait"),
                    new TopicState(TOPIC, "t", List.of(0, 1), 3, new TreeMap<>(Map.of("a", "b")), 5, null),
                    6,
                    7));

    @Test
    void filesAndMessagesKeepTheirForm() throws IOException {
        // Given
        var lines = SAMPLES.stream().map(NodeFormatsTest::line).toList();
        if (Boolean.getBoolean("golden.write") && Files.notExists(GOLDEN)) {
            Files.createDirectories(GOLDEN.getParent());
            Files.write(GOLDEN, lines);
        }

        // When
        var golden = Files.readAllLines(GOLDEN);

        // Then
        assertEquals(String.join("\n", golden), String.join("\n", lines));
        for (int n = 0; n < golden.size(); n++) {
            var json = golden.get(n).substring(golden.get(n).indexOf(' ') + 1);
            Class<?> type = SAMPLES.get(n) instanceof ReplicaQuery
                    ? ReplicaQuery.class
                    : SAMPLES.get(n).getClass();
            var bytes = json.getBytes(StandardCharsets.UTF_8);
            assertEquals(SAMPLES.get(n), RecordJson.read(bytes, type, RecordJson.Unknown.IGNORE));
        }
    }

    private static String line(Record sample) {
        return sample.getClass().getSimpleName() + " " + new String(RecordJson.toBytes(sample), StandardCharsets.UTF_8);
    }
}
