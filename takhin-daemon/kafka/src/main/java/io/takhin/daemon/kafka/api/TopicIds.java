package io.takhin.daemon.kafka.api;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntConsumer;
import java.util.function.ToIntFunction;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;

/** Converts topic ids from and to Kafka's class, and resolves topics in requests. */
public final class TopicIds {

    private TopicIds() {}

    /** Converts to Kafka's class. */
    public static Uuid uuid(TopicId id) {
        return new Uuid(id.mostSignificantBits(), id.leastSignificantBits());
    }

    /** Converts from Kafka's class. */
    public static TopicId id(Uuid uuid) {
        return new TopicId(uuid.getMostSignificantBits(), uuid.getLeastSignificantBits());
    }

    /**
     * Finds a topic by id, or by name if the id is zero. Requests contain one or the other, depending on their version.
     */
    public static Optional<TopicState> find(MetadataImage image, Uuid uuid, String name) {
        return Uuid.ZERO_UUID.equals(uuid) ? image.topic(name) : image.topic(id(uuid));
    }

    /** The partition of a topic with this name; empty if either does not exist. */
    public static Optional<PartitionId> partition(MetadataImage image, String name, int number) {
        return image.topic(name).filter(topic -> has(topic, number)).map(topic -> topic.partition(number));
    }

    /** The error code for an unknown topic, depending on whether it was requested by id. */
    public static Errors unknown(Uuid uuid) {
        return Uuid.ZERO_UUID.equals(uuid) ? Errors.UNKNOWN_TOPIC_OR_PARTITION : Errors.UNKNOWN_TOPIC_ID;
    }

    /**
     * The entries of a request whose partitions exist.
     *
     * @param topic the topic, empty if it does not exist
     * @param entries what the request says of the topic's partitions
     * @param number the partition's number in an entry
     * @param unknown called with the number of each partition that does not exist
     */
    public static <P> List<P> existing(
            Optional<TopicState> topic, List<P> entries, ToIntFunction<P> number, IntConsumer unknown) {
        var kept = new ArrayList<P>();
        for (var entry : entries) {
            int partition = number.applyAsInt(entry);
            if (topic.isPresent() && has(topic.get(), partition)) {
                kept.add(entry);
            } else {
                unknown.accept(partition);
            }
        }
        return kept;
    }

    /** Whether a topic has a partition of that number. */
    public static boolean has(TopicState topic, int partition) {
        return partition >= 0 && partition < topic.partitionCount();
    }
}
