package io.takhin.daemon.core.metadata;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataEvent.ClusterFormatted;
import io.takhin.daemon.core.metadata.MetadataEvent.ConfigsReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.ControlReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.FeatureLevelRaised;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsAdded;
import io.takhin.daemon.core.metadata.MetadataEvent.PartitionsHandedOver;
import io.takhin.daemon.core.metadata.MetadataEvent.ProducerIdsAllocated;
import io.takhin.daemon.core.metadata.MetadataEvent.SecurityReplaced;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicCreated;
import io.takhin.daemon.core.metadata.MetadataEvent.TopicDeleted;
import io.takhin.daemon.core.security.SecurityState;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.PMap;

/**
 * All metadata at one log index. Immutable, so any thread can read it without a lock. {@link #with} creates the next
 * image, which shares unchanged data.
 */
public final class MetadataImage {

    /** The image before the first command. */
    public static final MetadataImage EMPTY = new MetadataImage(
            FeatureLevel.UNSET,
            "",
            0,
            0,
            ClusterControl.NONE,
            SecurityState.NONE,
            HashTreePMap.empty(),
            HashTreePMap.empty(),
            HashTreePMap.empty());

    private final int featureLevel;
    private final String clusterId;
    private final int dataGroups;
    private final long nextProducerId;
    private final ClusterControl control;
    private final SecurityState security;
    private final PMap<TopicId, TopicState> topics;
    private final PMap<String, TopicId> ids;
    private final PMap<String, String> collisionKeys;

    /** The cached number of partitions; negative until they are counted. */
    private volatile long partitionCount = -1;

    private volatile long configChars = -1;

    /** The number of partitions by data group; null until they are counted. */
    private volatile @Nullable Map<Integer, Integer> groupSizes;

    private MetadataImage(
            int featureLevel,
            String clusterId,
            int dataGroups,
            long nextProducerId,
            ClusterControl control,
            SecurityState security,
            PMap<TopicId, TopicState> topics,
            PMap<String, TopicId> ids,
            PMap<String, String> collisionKeys) {
        this.featureLevel = featureLevel;
        this.clusterId = clusterId;
        this.dataGroups = dataGroups;
        this.nextProducerId = nextProducerId;
        this.control = control;
        this.security = security;
        this.topics = topics;
        this.ids = ids;
        this.collisionKeys = collisionKeys;
    }

    /** The cluster's feature level, see {@link FeatureLevel}. */
    public int featureLevel() {
        return featureLevel;
    }

    /** The cluster's id, empty before it is formatted. */
    public String clusterId() {
        return clusterId;
    }

    /** The number of data groups, 0 before the cluster is formatted. */
    public int dataGroups() {
        return dataGroups;
    }

    /** The next unused producer id. */
    public long nextProducerId() {
        return nextProducerId;
    }

    /** The operator's settings for the cluster itself. */
    public ClusterControl control() {
        return control;
    }

    /** Users, ACLs, tokens and certificates. */
    public SecurityState security() {
        return security;
    }

    /** The topic with this name. */
    public Optional<TopicState> topic(String name) {
        return Optional.ofNullable(ids.get(name)).map(topics::get);
    }

    /** The topic with this name, or a rejection. */
    public Outcome<TopicState> existing(String name) {
        return existing(name, null);
    }

    /** The topic with this name, or a rejection. Unless {@code id} is null, the topic must also have that id. */
    public Outcome<TopicState> existing(String name, @Nullable TopicId id) {
        return topic(name)
                .filter(topic -> id == null || topic.id().equals(id))
                .map(Outcome::done)
                .orElseGet(() -> Outcome.reject(Rejection.Reason.UNKNOWN_TOPIC, "there is no topic " + name));
    }

    /** The topic with this id. */
    public Optional<TopicState> topic(TopicId id) {
        return Optional.ofNullable(topics.get(id));
    }

    /** The topic whose name collides with this one: the same name, or one that differs only in '.' and '_'. */
    public Optional<String> colliding(String name) {
        return Optional.ofNullable(collisionKeys.get(TopicNames.collisionKey(name)));
    }

    /** All topics, in no particular order. */
    public Collection<TopicState> topics() {
        return topics.values();
    }

    /** The number of partitions of all topics. Counted once for each image. */
    public long partitionCount() {
        long known = partitionCount;
        if (known < 0) {
            known = topics.values().stream()
                    .mapToLong(TopicState::partitionCount)
                    .sum();
            partitionCount = known;
        }
        return known;
    }

    /** The number of partitions of a data group. Counted once for each image. */
    public int partitionsIn(int group) {
        return groupSizes().getOrDefault(group, 0);
    }

    private Map<Integer, Integer> groupSizes() {
        var known = groupSizes;
        if (known == null) {
            known = topics.values().stream()
                    .flatMap(topic -> topic.groups().stream())
                    .collect(Collectors.toMap(number -> number, _ -> 1, Integer::sum));
            groupSizes = known;
        }
        return known;
    }

    /** The partitions of a data group, by topic name and number. */
    public Stream<PartitionId> partitionsOf(int group) {
        return topicsByName().stream()
                .flatMap(topic -> topic.partitions().filter(id -> topic.groups().get(id.partition()) == group));
    }

    /** The number of a partition's data group; empty if there is no such partition. */
    public Optional<Integer> groupOf(PartitionId id) {
        return topic(id.topicId())
                .filter(topic -> id.partition() >= 0 && id.partition() < topic.partitionCount())
                .map(topic -> topic.groups().get(id.partition()));
    }

    /**
     * The name of a partition in messages, such as {@code orders-3}. If the topic is unknown, its id replaces its name.
     */
    public String nameOf(PartitionId id) {
        return topic(id.topicId())
                .map(topic -> topic.name() + "-" + id.partition())
                .orElseGet(id::toString);
    }

    /** The length of the configs of all topics, names and values, in characters. Counted once for each image. */
    public long configChars() {
        long known = configChars;
        if (known < 0) {
            known = topics.values().stream()
                    .mapToLong(topic -> TopicState.chars(topic.configs()))
                    .sum();
            configChars = known;
        }
        return known;
    }

    /** All topics by name. */
    public List<TopicState> topicsByName() {
        return topics.values().stream()
                .sorted(Comparator.comparing(TopicState::name))
                .toList();
    }

    /** The topics of the partitions of a handover step, except for those that were deleted. */
    public List<TopicState> topicsOf(HandoverStep step) {
        return step.partitions().stream()
                .map(PartitionId::topicId)
                .distinct()
                .flatMap(id -> topic(id).stream())
                .toList();
    }

    /** The topics that a mirror copies, by name. */
    public List<TopicState> topicsOf(Mirror mirror) {
        return topics.values().stream()
                .filter(topic -> topic.isMirroredBy(mirror.name()))
                .sorted(Comparator.comparing(TopicState::name))
                .toList();
    }

    /** The image after another event. */
    public MetadataImage with(MetadataEvent event) {
        return switch (event) {
            case ClusterFormatted(var id, var groups) ->
                new MetadataImage(
                        featureLevel, id, groups, nextProducerId, control, security, topics, ids, collisionKeys);
            case FeatureLevelRaised(var level) ->
                new MetadataImage(
                        level, clusterId, dataGroups, nextProducerId, control, security, topics, ids, collisionKeys);
            case TopicCreated(var topic) -> created(topic);
            case TopicDeleted(var id) -> without(known(id));
            case PartitionsAdded added ->
                replacing(known(added.id()).withMore(added.groups(), added.assignment(), added.generations()));
            case PartitionsHandedOver(var id, var groups, var generations) ->
                replacing(known(id).withGroups(groups, generations));
            case MetadataEvent.ReplicationFactorChanged(var id, var replicas) ->
                replacing(known(id).withReplicationFactor(replicas));
            case MetadataEvent.TopicPromoted(var id) -> replacing(known(id).promoted());
            case ConfigsReplaced(var id, var configs) -> replacing(known(id).withConfigs(configs));
            case ProducerIdsAllocated(var first, var count) ->
                new MetadataImage(
                        featureLevel,
                        clusterId,
                        dataGroups,
                        first + count,
                        control,
                        security,
                        topics,
                        ids,
                        collisionKeys);
            case ControlReplaced(var newControl) ->
                new MetadataImage(
                        featureLevel,
                        clusterId,
                        dataGroups,
                        nextProducerId,
                        newControl,
                        security,
                        topics,
                        ids,
                        collisionKeys);
            case SecurityReplaced(var newSecurity) ->
                new MetadataImage(
                        featureLevel,
                        clusterId,
                        dataGroups,
                        nextProducerId,
                        control,
                        newSecurity,
                        topics,
                        ids,
                        collisionKeys);
        };
    }

    /** The image after several events. */
    public MetadataImage with(List<MetadataEvent> events) {
        var image = this;
        for (var event : events) {
            image = image.with(event);
        }
        return image;
    }

    /** The events that create this image from {@link #EMPTY}; the content of a snapshot. */
    public List<MetadataEvent> asEvents() {
        var events = new ArrayList<MetadataEvent>(topics.size() + 4);
        if (featureLevel > FeatureLevel.UNSET) {
            events.add(new FeatureLevelRaised(featureLevel));
        }
        if (dataGroups > 0) {
            events.add(new ClusterFormatted(clusterId, dataGroups));
        }
        if (nextProducerId > 0) {
            events.add(new ProducerIdsAllocated(nextProducerId, 0));
        }
        if (!control.equals(ClusterControl.NONE)) {
            events.add(new ControlReplaced(control));
        }
        if (!security.equals(SecurityState.NONE)) {
            events.add(new SecurityReplaced(security));
        }
        topicsByName().forEach(topic -> events.add(new TopicCreated(topic)));
        return events;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof MetadataImage that
                && featureLevel == that.featureLevel
                && clusterId.equals(that.clusterId)
                && dataGroups == that.dataGroups
                && nextProducerId == that.nextProducerId
                && control.equals(that.control)
                && security.equals(that.security)
                && topics.equals(that.topics);
    }

    @Override
    public int hashCode() {
        return Objects.hash(featureLevel, clusterId, dataGroups, nextProducerId, control, security, topics);
    }

    private TopicState known(TopicId id) {
        return topic(id).orElseThrow(() -> new IllegalStateException("event for unknown topic " + id));
    }

    private MetadataImage replacing(TopicState topic) {
        return withTopics(topics.plus(topic.id(), topic), ids, collisionKeys);
    }

    private MetadataImage without(TopicState topic) {
        return withTopics(
                topics.minus(topic.id()),
                ids.minus(topic.name()),
                collisionKeys.minus(TopicNames.collisionKey(topic.name())));
    }

    /**
     * Adds a topic and updates the cached sums incrementally, because one request may create thousands of topics and
     * each creation needs the sums.
     */
    private MetadataImage created(TopicState topic) {
        var next = withTopics(
                topics.plus(topic.id(), topic),
                ids.plus(topic.name(), topic.id()),
                collisionKeys.plus(TopicNames.collisionKey(topic.name()), topic.name()));
        if (!topics.containsKey(topic.id())) {
            next.partitionCount = partitionCount() + topic.partitionCount();
            next.configChars = configChars() + TopicState.chars(topic.configs());
            var sizes = new HashMap<>(groupSizes());
            topic.groups().forEach(group -> sizes.merge(group, 1, Integer::sum));
            next.groupSizes = sizes;
        }
        return next;
    }

    private MetadataImage withTopics(
            PMap<TopicId, TopicState> newTopics, PMap<String, TopicId> newIds, PMap<String, String> newKeys) {
        return new MetadataImage(
                featureLevel, clusterId, dataGroups, nextProducerId, control, security, newTopics, newIds, newKeys);
    }

    /** The generation of a partition; the first one if it does not exist. */
    public Generation generation(PartitionId id) {
        return topic(id.topicId())
                .filter(topic -> id.partition() >= 0 && id.partition() < topic.partitionCount())
                .map(topic -> topic.generation(id.partition()))
                .orElse(Generation.FIRST);
    }
}
