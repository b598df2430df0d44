package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.Generation;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * The state of a data group besides the records: its topics, the offsets of their partitions, and their producers. It
 * depends only on the group's log, so replicas agree even if their metadata differs. Immutable.
 */
public final class DataGroupImage {

    private final int group;
    private final int featureLevel;
    private final PMap<TopicId, Placed> topics;
    /** The states of the partitions; a topic whose partitions are all empty has no entry. */
    private final PMap<TopicId, PartitionStates> partitions;
    /** The sum of {@link #bytesOf} over all partitions. */
    private final long producerBytes;

    private DataGroupImage(
            int group,
            int featureLevel,
            PMap<TopicId, Placed> topics,
            PMap<TopicId, PartitionStates> partitions,
            long producerBytes) {
        this.group = group;
        this.featureLevel = featureLevel;
        this.topics = topics;
        this.partitions = partitions;
        this.producerBytes = producerBytes;
    }

    /**
     * A topic with partitions in this group.
     *
     * @param topic the topic at an index of the metadata
     * @param metadataIndex that index; updates with a lower one are outdated and ignored
     */
    public record Placed(TopicState topic, long metadataIndex) {}

    /** The image of a data group before its first entry. */
    public static DataGroupImage empty(int group) {
        return new DataGroupImage(group, FeatureLevel.UNSET, HashTreePMap.empty(), HashTreePMap.empty(), 0);
    }

    /**
     * Among a node's data groups, the group that has the newest generation of a partition and therefore owns its log.
     */
    public static Optional<DataGroupImage> newest(Collection<DataGroupImage> groups, PartitionId partition) {
        return groups.stream()
                .filter(image -> image.has(partition))
                .max(Comparator.comparingInt((DataGroupImage image) ->
                                image.generation(partition).number())
                        .thenComparingInt(DataGroupImage::group));
    }

    /** The number of the data group. */
    public int group() {
        return group;
    }

    /** The feature level at which its entries are decided, see {@link FeatureLevel}. */
    public int featureLevel() {
        return featureLevel;
    }

    /** A copy at another feature level. */
    public DataGroupImage at(int newFeatureLevel) {
        return new DataGroupImage(group, newFeatureLevel, topics, partitions, producerBytes);
    }

    /** The topics with partitions in this group. */
    public Collection<Placed> topics() {
        return topics.values();
    }

    /** Whether no topic has been placed or dropped between another image of this group and this one. */
    @SuppressWarnings("ReferenceEquality") // The maps are persistent, and comparing their content would take long.
    public boolean hasTopicsOf(DataGroupImage other) {
        return topics == other.topics;
    }

    /** A topic with partitions in this group. */
    public Optional<Placed> topic(TopicId id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** Whether a partition belongs to this group and is open. */
    public boolean has(PartitionId partition) {
        return topic(partition.topicId())
                .filter(placed -> partition.partition() < placed.topic.partitionCount()
                        && placed.topic.groups().get(partition.partition()) == group)
                .isPresent();
    }

    /** This group's partitions of a topic. */
    public Stream<PartitionId> partitionsOf(TopicState topic) {
        return topic.partitions().filter(partition -> topic.groups().get(partition.partition()) == group);
    }

    /** All partitions of this group. */
    public Stream<PartitionId> partitions() {
        return topics.values().stream().flatMap(placed -> partitionsOf(placed.topic));
    }

    /** The state of a partition. */
    public PartitionState partition(PartitionId partition) {
        return states(partition.topicId()).get(partition.partition());
    }

    PartitionStates states(TopicId topic) {
        var states = partitions.get(topic);
        return states == null ? PartitionStates.EMPTY : states;
    }

    /** The memory for the producers of all partitions, in bytes. */
    public long producerBytes() {
        return producerBytes;
    }

    private static long bytesOf(PartitionStates states) {
        return states.values().stream()
                .mapToLong(state -> state.producers().byId().packedBytes())
                .sum();
    }

    /** A partition's producers. */
    public Producers producers(PartitionId partition) {
        return partition(partition).producers();
    }

    /** Whether placing a topic with this metadata index would change anything. */
    public boolean accepts(TopicState topic, long metadataIndex) {
        var placed = topics.get(topic.id());
        return placed == null
                || (metadataIndex >= placed.metadataIndex && !placed.topic.equals(topic.notBefore(placed.topic)));
    }

    /**
     * Adjusts a new description of a topic so that no generation is lower than this group already knows, see
     * {@link TopicState#notBefore}.
     */
    TopicState continued(TopicState topic) {
        var placed = topics.get(topic.id());
        return placed == null ? topic : topic.notBefore(placed.topic);
    }

    /** The generation of a partition according to this group's log; the first one if it does not know the partition. */
    public Generation generation(PartitionId partition) {
        var placed = topics.get(partition.topicId());
        return placed == null || partition.partition() < 0 || partition.partition() >= placed.topic.partitionCount()
                ? Generation.FIRST
                : placed.topic.generation(partition.partition());
    }

    /** A copy with a new or updated topic. */
    public DataGroupImage with(TopicState topic, long metadataIndex) {
        var after = new DataGroupImage(
                group,
                featureLevel,
                topics.plus(topic.id(), new Placed(topic, metadataIndex)),
                partitions,
                producerBytes);
        // A topic never loses partitions, but an invalid entry may claim that. The state of the surplus partitions is
        // then removed, because a snapshot would not include it.
        var gone = topic(topic.id()).stream()
                .flatMap(before -> partitionsOf(before.topic))
                .filter(partition -> !after.has(partition))
                .toList();
        return gone.isEmpty() ? after : after.without(gone);
    }

    /** A copy without a topic. */
    public DataGroupImage without(TopicId id) {
        var gone = topics.get(id);
        if (gone == null) {
            return this;
        }
        return new DataGroupImage(group, featureLevel, topics.minus(id), partitions, producerBytes)
                .with(id, PartitionStates.EMPTY);
    }

    private DataGroupImage without(List<PartitionId> gone) {
        var image = this;
        for (var partition : gone) {
            image = image.with(partition, PartitionState.EMPTY);
        }
        return image;
    }

    /** A copy with another state of a partition. */
    public DataGroupImage with(PartitionId partition, PartitionState state) {
        var states = states(partition.topicId());
        long before = states.get(partition.partition()).producers().byId().packedBytes();
        return with(
                partition.topicId(),
                states.with(partition.partition(), state),
                state.producers().byId().packedBytes() - before);
    }

    /** A copy with other states of all partitions of a topic. */
    DataGroupImage with(TopicId topic, PartitionStates states) {
        return with(topic, states, bytesOf(states) - bytesOf(states(topic)));
    }

    private DataGroupImage with(TopicId topic, PartitionStates states, long addedProducerBytes) {
        return new DataGroupImage(
                group,
                featureLevel,
                topics,
                states.values().isEmpty() ? partitions.minus(topic) : partitions.plus(topic, states),
                producerBytes + addedProducerBytes);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof DataGroupImage that
                && group == that.group
                && featureLevel == that.featureLevel
                && topics.equals(that.topics)
                && partitions.equals(that.partitions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(group, featureLevel, topics, partitions);
    }
}
