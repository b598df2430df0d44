package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.config.Limit;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.protocol.Errors;

/**
 * The brokers and topics of a source at one time.
 *
 * @param topics the visible topics that clients write to, by name
 * @param errors why requested topics are not among them, by name; and the error of {@link #lacksCoordinator}
 */
record SourceLayout(
        String clusterId, List<HostPort> brokers, SortedMap<String, Topic> topics, Map<String, Errors> errors) {

    @Limit(of = "Brokers of a mirror's source", value = "the mirror is reported as failing")
    private static final int BROKERS_MAX = 500;

    /**
     * A topic.
     *
     * @param id zero if the source has no topic ids
     * @param leaders the leaders by partition number, without partitions that have none
     */
    record Topic(String name, Uuid id, int partitions, Map<Integer, Leader> leaders) {

        /** The leader of a partition; throws if it has none. */
        Leader leader(int partition) throws IOException {
            var leader = leaders.get(partition);
            if (leader == null) {
                throw new IOException(name + "-" + partition + " has no leader at the source");
            }
            return leader;
        }

        /** Whether a mirrored topic is the copy of this one, and not of an earlier one with its name. */
        boolean isSourceOf(TopicState copy) {
            // A source can get topic ids by an upgrade.
            return !knowsSourceId(copy)
                    || Objects.requireNonNull(copy.mirror()).sourceTopicId().equals(id.toString());
        }
    }

    /** The leader of a partition, with its leader epoch. */
    record Leader(HostPort address, int epoch) {}

    /** Whether the source had topic ids when a copy was created. */
    static boolean knowsSourceId(TopicState copy) {
        return !Objects.requireNonNull(copy.mirror()).sourceTopicId().equals(Uuid.ZERO_UUID.toString());
    }

    static SourceLayout of(MetadataResponseData response) throws IOException {
        if (response.brokers().size() > BROKERS_MAX) {
            throw new IOException("the source has more than " + BROKERS_MAX + " brokers");
        }
        var brokers = new TreeMap<Integer, HostPort>();
        response.brokers().forEach(broker -> brokers.put(broker.nodeId(), new HostPort(broker.host(), broker.port())));
        var topics = new TreeMap<String, Topic>();
        var errors = new HashMap<String, Errors>();
        for (var topic : response.topics()) {
            var name = Objects.requireNonNullElse(topic.name(), "");
            if (topic.errorCode() != 0) {
                errors.put(name, Errors.forCode(topic.errorCode()));
            } else if (name.equals(TopicNames.CONSUMER_OFFSETS)) {
                if (topic(topic, brokers).leaders.size() < topic.partitions().size()) {
                    errors.put(name, Errors.COORDINATOR_NOT_AVAILABLE);
                }
            } else if (!topic.isInternal()
                    && !TopicNames.isInternal(name)
                    && TopicNames.problem(name).isEmpty()) {
                topics.put(name, topic(topic, brokers));
            }
        }
        return new SourceLayout(
                Notes.line(Objects.requireNonNullElse(response.clusterId(), "")),
                List.copyOf(brokers.values()),
                topics,
                errors);
    }

    private static Topic topic(MetadataResponseTopic topic, Map<Integer, HostPort> brokers) {
        var leaders = new HashMap<Integer, Leader>();
        for (var partition : topic.partitions()) {
            var address = brokers.get(partition.leaderId());
            if (address != null) {
                leaders.put(partition.partitionIndex(), new Leader(address, partition.leaderEpoch()));
            }
        }
        return new Topic(topic.name(), topic.topicId(), topic.partitions().size(), leaders);
    }

    /** The topic with a name; throws with the reason if the source does not show it. */
    Topic topic(String name) throws IOException {
        var topic = topics.get(name);
        if (topic == null) {
            var error = errors.getOrDefault(name, Errors.UNKNOWN_TOPIC_OR_PARTITION);
            throw new IOException(
                    error == Errors.UNKNOWN_TOPIC_OR_PARTITION
                            ? "topic " + name + " does not exist at the source"
                            : "the source refuses topic " + name + ": " + error);
        }
        return topic;
    }

    /**
     * Whether a partition of the source's offsets topic has no leader. No broker lists the consumer groups of that
     * partition then.
     */
    boolean lacksCoordinator() {
        return errors.get(TopicNames.CONSUMER_OFFSETS) == Errors.COORDINATOR_NOT_AVAILABLE;
    }

    /** Whether the source has the topic of which {@code copy} is the copy. */
    boolean hasSourceOf(TopicState copy) {
        var topic = topics.get(copy.name());
        return topic != null && topic.isSourceOf(copy);
    }

    /** The source of a mirrored topic; throws with the reason if it is gone. */
    Topic sourceOf(TopicState copy) throws IOException {
        var topic = topic(copy.name());
        if (!topic.isSourceOf(copy)) {
            throw new IOException("topic " + copy.name() + " was deleted and created again at the source");
        }
        return topic;
    }
}
