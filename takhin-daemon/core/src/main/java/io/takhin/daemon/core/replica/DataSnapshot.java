package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The body of a data group's snapshot. The records are in the partition logs.
 *
 * @param group the number of the data group
 * @param featureLevel the feature level that it needs
 * @param packed most partitions as the pages of {@link PartitionStates}, by the id of their topic.
 *     {@link Topic#partitions} then has the remaining partitions that are not empty
 */
public record DataSnapshot(int group, List<Topic> topics, int featureLevel, Map<String, List<byte[]>> packed) {

    /** Copies the list. */
    public DataSnapshot {
        topics = List.copyOf(topics);
    }

    /**
     * A topic.
     *
     * @param topic the topic as placed in this group
     * @param metadataIndex the {@code MetadataIndex} of this description of the topic
     * @param partitions this group's partitions of it
     */
    public record Topic(TopicState topic, long metadataIndex, List<Partition> partitions) {}

    /**
     * A partition.
     *
     * @param endOffset the offset after the last record
     * @param released true if it moves to another data group, null otherwise
     * @param producerPages its producers as the pages of a {@link ProducerTable}; null without any
     * @param mirror the progress of its mirror, null without one
     * @param lost its {@link LostOffsets}, null without any
     * @param releasedAt null except in the reply to a release
     */
    public record Partition(
            int partition,
            long startOffset,
            long endOffset,

            @Nullable Boolean released,
            @Nullable List<byte[]> producerPages,
            @Nullable MirrorProgress mirror,
            @Nullable List<OffsetRange> lost,
            @Nullable Released releasedAt) {

        /** The state according to the data group's log. */
        PartitionState state() {
            var table = producerPages == null ? ProducerTable.EMPTY : ProducerTable.ofPages(producerPages);
            return new PartitionState(
                            startOffset,
                            endOffset,
                            new Producers(table),
                            Boolean.TRUE.equals(released),
                            mirror,
                            LostOffsets.NONE)
                    .losing(lost == null ? List.of() : lost);
        }
    }

    /** The last generation and leader epoch that a partition had in a data group. */
    public record Released(int generation, int leaderEpoch) {}

    /** The snapshot of an image. */
    public static DataSnapshot of(DataGroupImage image) {
        var topics = new ArrayList<Topic>();
        var packed = new TreeMap<String, List<byte[]>>();
        for (var placed : image.topics()) {
            var topic = placed.topic();
            var states = image.states(topic.id()).packed();
            if (!states.pages().isEmpty()) {
                packed.put(topic.id().toString(), states.pages());
            }
            var partitions = states.others().stream()
                    .sorted()
                    .map(number -> partition(image, topic.partition(number), null))
                    .toList();
            topics.add(new Topic(topic, placed.metadataIndex(), partitions));
        }
        return new DataSnapshot(image.group(), topics, image.featureLevel(), packed);
    }

    /** Some partitions of an image, by topic. */
    public static List<Topic> partitions(DataGroupImage image, Collection<PartitionId> ids) {
        return partitions(image, ids, id -> partition(image, id, null));
    }

    /**
     * The given partitions of an image by topic, each with the generation and leader epoch at which it is released in
     * this term.
     */
    static List<Topic> released(DataGroupImage image, Collection<PartitionId> ids, int term) {
        return partitions(image, ids, id -> {
            var generation = image.generation(id);
            return partition(image, id, new Released(generation.number(), generation.leaderEpoch(term)));
        });
    }

    private static List<Topic> partitions(
            DataGroupImage image, Collection<PartitionId> ids, Function<PartitionId, Partition> state) {
        return ids.stream()
                .filter(image::has)
                .collect(Collectors.groupingBy(PartitionId::topicId, LinkedHashMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .map(some -> {
                    var placed = image.topic(some.getKey()).orElseThrow();
                    return new Topic(
                            placed.topic(),
                            placed.metadataIndex(),
                            some.getValue().stream().map(state).toList());
                })
                .toList();
    }

    private static Partition partition(DataGroupImage image, PartitionId id, @Nullable Released releasedAt) {
        var state = image.partition(id);
        var table = state.producers().byId();
        return new Partition(
                id.partition(),
                state.startOffset(),
                state.endOffset(),
                state.released() ? true : null,
                table.isEmpty() ? null : table.toPages(),
                state.mirror(),
                state.lost().ranges().isEmpty() ? null : state.lost().ranges(),
                releasedAt);
    }

    /** The image in this snapshot. */
    public DataGroupImage image() {
        var image = DataGroupImage.empty(group).at(featureLevel);
        for (var topic : topics) {
            image = image.with(topic.topic, topic.metadataIndex);
            var pages = packed.get(topic.topic.id().toString());
            if (pages != null) {
                image = image.with(topic.topic.id(), PartitionStates.ofPages(pages));
            }
            for (var partition : topic.partitions) {
                image = image.with(topic.topic.partition(partition.partition), partition.state());
            }
        }
        return image;
    }
}
