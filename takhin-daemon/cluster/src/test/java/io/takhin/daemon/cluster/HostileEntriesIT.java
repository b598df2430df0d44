package io.takhin.daemon.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.cluster.apply.MetadataGroup;
import io.takhin.daemon.cluster.group.RaftGroupMember;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.ReplicaAssignment;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import io.takhin.daemon.port.Records;
import io.takhin.daemon.storage.TestStore;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Entries that once crashed every node. The leader refuses them from a peer. Where they are committed nevertheless,
 * they harm at most their own topic.
 */
@Tag("long")
class HostileEntriesIT {

    private static final int DECOMPRESSED_BYTES = 450 << 20;

    @TempDir
    Path directory;

    private final List<String> written = new ArrayList<>();

    /** An entry, the group it is for, and the reason for refusing it from a peer. */
    private record Attack(Function<RaftBackend, RaftGroupMember<?>> group, ByteBuffer entry, Reason refusal) {}

    @Test
    void verifyReportsAReplicaWithAGapInATopicThatIsNotCompacted() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var topic = create(cluster, "good", Map.of());
            var partition = topic.partition(0);
            assertServes(cluster, partition);
            assertServes(cluster, partition);
            Replicas.assertIdentical(cluster, topic);

            // When a salvage has lost the last record of one replica
            var log = cluster.node(2).groups.replicas().online(partition).orElseThrow();
            long end = log.endOffset();
            log.revertTo(end - 1);
            log.skipTo(end);

            // Then
            var verified = cluster.node(1).admin().verify(RaftCluster.AWAIT_TIMEOUT);
            assertTrue(!verified.identical() && verified.toString().contains("differs"), verified::toString);
        }
    }

    @Test
    void theClusterServesWhateverAPeerProposesAndWhateverIsCommitted() throws Exception {
        try (var cluster = RaftCluster.start(directory, 3, 1)) {
            // Given
            var good = create(cluster, "good", Map.of()).partition(0);
            var compacted = create(cluster, "compacted", Map.of("cleanup.policy", "compact"));
            RaftFixture.await(
                    "one partition stands for its data group",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> cluster.node(1).regularTopics().test(compacted));

            // When
            for (var attack : attacks(compacted.partition(0)).entrySet()) {
                propose(cluster, attack.getKey(), attack.getValue());
                commit(cluster, attack.getValue());
                assertServes(cluster, good);
            }

            // Then
            RaftFixture.await(
                    "the topic that can't be opened is offline on all nodes",
                    RaftCluster.AWAIT_TIMEOUT,
                    () -> cluster.nodes().values().stream()
                            .allMatch(node -> node.offlineReplicas().size() == 1));
            var broken = cluster.node(1).offlineReplicas().getFirst().partition();
            RaftFixture.await("no offline replica counts as in sync", RaftCluster.AWAIT_TIMEOUT, () -> {
                var replicas = Records.done(cluster.node(1).replicas(broken));
                return replicas.inSync().isEmpty() && replicas.offline().equals(List.of(1, 2, 3));
            });
            assertFalse(cluster.node(1).regularTopics().test(compacted), "health must look at each partition");
            var verified = cluster.node(1).admin().verify(RaftCluster.AWAIT_TIMEOUT);
            assertTrue(!verified.identical() && verified.toString().contains("is offline"), verified::toString);
            assertEquals(6, cluster.faults().skipped().size(), "two skipped entries on each node");
            cluster.stop(3);
            cluster.startNode(3);
            cluster.awaitReady();
            assertServes(cluster, good);
            Records.done(cluster.node(3).delete("broken", ChangeOptions.DEFAULT));
            assertEquals(List.of(), cluster.node(3).offlineReplicas());
            Replicas.assertIdentical(cluster, compacted);
            assertEquals(cluster.node(1).metadata(), cluster.node(3).metadata());
        }
    }

    private static TopicState create(RaftCluster cluster, String name, Map<String, String> configs) throws Exception {
        var topic = Records.done(cluster.node(1).createTopic(new NewTopic(name, 1, 3, configs), ChangeOptions.DEFAULT));
        cluster.leader(topic.partition(0));
        return topic;
    }

    private static Map<String, Attack> attacks(PartitionId compacted) throws IOException {
        var broken = new MetadataCommand.CreateTopic(
                new TopicId(5, 5),
                "broken",
                1,
                3,
                Map.of("segment.bytes", "4"),
                5,
                new ReplicaAssignment(List.of(List.of(1, 2, 3))));
        var item = new AppendEntry.Item(compacted, AppendOrigin.CLIENT, hugeWhenDecompressed());
        Function<RaftBackend, RaftGroupMember<?>> metadata = node -> node.groups.metadata();
        var attacks = new LinkedHashMap<String, Attack>();
        attacks.put(
                "a config that no log can use",
                new Attack(metadata, MetadataGroup.toBytes(broken), Reason.INVALID_CONFIG));
        attacks.put(
                "a command that is cut off",
                new Attack(metadata, bytes("{\"type\":\"allocateProducerIds\",\"count\":1"), Reason.INVALID_REQUEST));
        attacks.put("a command that is not JSON", new Attack(metadata, bytes("deleteTopic"), Reason.INVALID_REQUEST));
        attacks.put(
                "a record that fills the heap",
                new Attack(
                        node -> node.groups.data(0).orElseThrow(),
                        new AppendEntry(5, List.of(item)).toBytes(),
                        Reason.RECORD_TOO_LARGE));
        return attacks;
    }

    /** A batch of some 14 KB with one record of zeros, written without holding them in memory. */
    private static ByteBuffer hugeWhenDecompressed() throws IOException {
        var zstd = Compression.zstd().build();
        var small = MemoryRecords.withRecords(zstd, new SimpleRecord(5, new byte[] {1}, new byte[1]))
                .buffer();
        var batch = new ByteBufferOutputStream(1 << 16);
        batch.write(small.slice(0, BatchFormat.RECORDS));
        try (var out = new DataOutputStream(zstd.wrapForOutput(batch, BatchFormat.MAGIC_VALUE))) {
            int around = 1 + 1 + 1 + 1 + 1 + ByteUtils.sizeOfVarint(DECOMPRESSED_BYTES) + 1;
            ByteUtils.writeVarint(around + DECOMPRESSED_BYTES, out);
            // Attributes, timestamp and offset deltas, then a key of one byte.
            out.write(new byte[] {0, 0, 0, 2, 1});
            ByteUtils.writeVarint(DECOMPRESSED_BYTES, out);
            var zeros = new byte[1 << 20];
            for (int written = 0; written < DECOMPRESSED_BYTES; written += zeros.length) {
                out.write(zeros);
            }
            out.write(0);
        }
        var whole = batch.buffer().flip();
        whole.putInt(BatchFormat.LENGTH, whole.limit() - BatchFormat.LENGTH - Integer.BYTES);
        TestStore.sign(whole);
        return whole;
    }

    /** Lets a follower ask the leader to propose the entry. */
    private static void propose(RaftCluster cluster, String name, Attack attack) throws Exception {
        int leader = leader(cluster, attack);
        var follower = cluster.node(leader % 3 + 1);
        var group = attack.group.apply(follower);
        var outcome = follower.peers
                .propose(group.id(), group.leaderMember().orElseThrow(), attack.entry)
                .get();
        var refused = assertInstanceOf(Outcome.Rejected.class, outcome, name);
        assertEquals(attack.refusal, refused.rejection().reason(), name);
    }

    /** Appends the entry to the leader's log without the checks. */
    private static void commit(RaftCluster cluster, Attack attack) throws Exception {
        var leader = cluster.node(leader(cluster, attack));
        Records.done(attack.group.apply(leader).submit(attack.entry));
    }

    private static int leader(RaftCluster cluster, Attack attack) {
        RaftFixture.await(
                "a leader that all nodes know",
                RaftCluster.AWAIT_TIMEOUT,
                () -> cluster.nodes().values().stream()
                                        .map(node -> attack.group.apply(node).leader())
                                        .distinct()
                                        .count()
                                == 1
                        && attack.group.apply(cluster.node(1)).leader().isPresent());
        return attack.group.apply(cluster.node(1)).leader().getAsInt();
    }

    private void assertServes(RaftCluster cluster, PartitionId good) throws Exception {
        // A follower opens a new partition only after the creation was acknowledged.
        var _ = cluster.leader(good);
        for (var node : cluster.nodes().values()) {
            Records.done(node.append(good, Records.durable(Records.batch("value"))));
            written.add(written.size() + "=value");
        }
        for (var node : cluster.nodes().values()) {
            RaftFixture.await("the records", RaftCluster.AWAIT_TIMEOUT, () -> written.equals(valuesFrom(node, good)));
        }
    }

    private static List<String> valuesFrom(RaftBackend node, PartitionId partition) {
        try {
            return Records.valuesFrom(node, partition, 0);
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static ByteBuffer bytes(String json) {
        return ByteBuffer.wrap(json.getBytes(StandardCharsets.UTF_8));
    }
}
