package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.TopicUpdates;
import io.takhin.daemon.core.security.SecurityChange;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Changes topics, trims partitions, raises the feature level, and puts entries into the logs that make no sense. */
final class SimulatedOperators {

    private static final int TOPICS_MAX = 4;
    private static final int PARTITIONS_MAX = 5;

    private final SimulatedCluster cluster;
    private final Random random;
    private final Set<TopicId> deleted = new HashSet<>();

    SimulatedOperators(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.random = cluster.random();
    }

    /** Whether a topic was deleted, or is about to be. */
    boolean hasDeleted(TopicId topic) {
        return deleted.contains(topic);
    }

    void act() {
        int what = random.nextInt(100);
        if (what < 40) {
            reconcile();
        } else if (what < 70) {
            cluster.leader("metadata").ifPresent(leader -> propose(leader, MetadataGroup.toBytes(next())));
        } else {
            var data = cluster.leader("data-" + random.nextInt(SimulatedCluster.DATA_GROUPS));
            if (what < 96) {
                data.ifPresent(this::tidy);
            } else {
                data.ifPresent(leader -> leader.raft().propose(nonsense(), _ -> {}));
                cluster.leader("metadata").ifPresent(leader -> leader.raft().propose(nonsense(), _ -> {}));
            }
        }
    }

    private static void propose(SimulatedReplica leader, ByteBuffer entry) {
        if (leader.machine().problem(entry).isEmpty()) {
            leader.raft().propose(entry, _ -> {});
        }
    }

    /** An entry that no release writes. Replicas would stop at one that a newer release might have written. */
    private ByteBuffer nonsense() {
        var bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        var content = random.nextBoolean() ? bytes : "{\"type\":\"trim\"".getBytes(StandardCharsets.UTF_8);
        return ByteBuffer.allocate(1 + content.length)
                .put(DataMachine.COMMAND)
                .put(content)
                .flip();
    }

    private MetadataCommand next() {
        var image = cluster.image();
        if (image.dataGroups() == 0) {
            return new MetadataCommand.FormatCluster("Fh3kS9vQTl2bXn0w", SimulatedCluster.DATA_GROUPS - 1);
        }
        var topics = List.copyOf(image.topics());
        if (topics.size() < 2 || (topics.size() < TOPICS_MAX && random.nextInt(3) == 0)) {
            return new MetadataCommand.CreateTopic(
                    new TopicId(random.nextLong(), random.nextLong()),
                    "topic-" + random.nextInt(2 * TOPICS_MAX),
                    1 + random.nextInt(PARTITIONS_MAX),
                    3,
                    Map.of(),
                    cluster.clockMs(0),
                    null);
        }
        var topic = topics.get(random.nextInt(topics.size()));
        return switch (random.nextInt(10)) {
            case 0, 1 -> deletion(topic.id());
            case 2 ->
                new MetadataCommand.AddPartitions(topic.id(), Math.min(topic.partitionCount() + 1, PARTITIONS_MAX));
            case 3, 4 ->
                new MetadataCommand.AlterConfigs(
                        topic.id(), Map.of("retention.ms", Integer.toString(random.nextInt(9) + 1)), List.of());
            case 5 -> new MetadataCommand.RaiseFeatureLevel(FeatureLevel.NEWEST, null);
            case 6 -> new MetadataCommand.ChangeSecurity(new SecurityChange.DeleteUser("alice"), "c2VjcmV0");
            case 7 -> new MetadataCommand.DrainNode(random.nextInt(3), random.nextBoolean());
            default -> new MetadataCommand.AllocateProducerIds(1 + random.nextInt(1000));
        };
    }

    /** Brings the data groups to the metadata, as {@code TopicPlacement} does. */
    void reconcile() {
        for (int group = 0; group < SimulatedCluster.DATA_GROUPS; group++) {
            var leader = cluster.leader("data-" + group);
            if (leader.isPresent()) {
                var metadata = cluster.metadataOn(leader.get().node());
                missing(metadata, imageOf(leader.get()))
                        .forEach(command -> propose(leader.get(), DataGroup.toBytes(command)));
            }
        }
    }

    /** The command that deletes a topic, whose records may be lost from now on. */
    MetadataCommand deletion(TopicId topic) {
        deleted.add(topic);
        return new MetadataCommand.DeleteTopic(topic);
    }

    private static DataGroupImage imageOf(SimulatedReplica replica) {
        return ((DataGroup) replica.machine()).image();
    }

    /** Whether the data groups have what the metadata has. */
    boolean isQuiet() {
        return cluster.metadata().isPresent()
                && IntStream.range(0, SimulatedCluster.DATA_GROUPS)
                        .allMatch(group -> cluster.leader("data-" + group)
                                .filter(leader -> missing(cluster.metadata().get(), imageOf(leader))
                                        .isEmpty())
                                .isPresent());
    }

    private static List<DataCommand> missing(MetadataGroup.At metadata, DataGroupImage image) {
        return TopicUpdates.missing(metadata.image(), metadata.index(), image, null);
    }

    /** Deletes old records, and forgets producers that have ended. */
    private void tidy(SimulatedReplica leader) {
        var image = imageOf(leader);
        var partitions = image.partitions().toList();
        if (partitions.isEmpty()) {
            return;
        }
        if (random.nextInt(10) == 0) {
            propose(leader, DataGroup.toBytes(new DataCommand.ForgetProducers(cluster.oldestProducerMs() - 60_000)));
            return;
        }
        var partition = partitions.get(random.nextInt(partitions.size()));
        var state = image.partition(partition);
        long offset = state.startOffset() + random.nextLong(state.endOffset() - state.startOffset() + 1);
        propose(leader, DataGroup.toBytes(random.nextBoolean() ? trim(partition, offset) : retain(partition, offset)));
    }

    private static DataCommand trim(PartitionId partition, long offset) {
        return new DataCommand.Trim(partition.topicId(), partition.partition(), offset);
    }

    private static DataCommand retain(PartitionId partition, long offset) {
        return new DataCommand.Retain(
                List.of(new DataCommand.Start(partition.topicId(), partition.partition(), offset)));
    }
}
