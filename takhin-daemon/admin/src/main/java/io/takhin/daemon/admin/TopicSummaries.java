package io.takhin.daemon.admin;

import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionReplicas;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Functions for the handlers of topic methods. */
public final class TopicSummaries {

    private TopicSummaries() {}

    /** The summary of a topic; {@code elsewhere} is the result of {@link Partitions#sizesElsewhere}. */
    public static TopicSummary summary(Partitions backend, TopicState topic, Map<String, Long> elsewhere) {
        return new TopicSummary(
                topic.name(),
                topic.id().toString(),
                topic.partitionCount(),
                replicas(backend, topic),
                sizeBytes(backend, topic, elsewhere));
    }

    /**
     * The number of replicas of partition 0. It differs from the requested replication factor after the cluster has
     * grown or shrunk.
     */
    private static int replicas(Partitions backend, TopicState topic) {
        return backend.replicas(topic.partition(0)) instanceof Outcome.Done<PartitionReplicas>(var found)
                        && !found.replicas().isEmpty()
                ? found.replicas().size()
                : topic.replicationFactor();
    }

    /** Size of one replica of each partition, in bytes. */
    public static long sizeBytes(Partitions backend, TopicState topic, Map<String, Long> elsewhere) {
        return topic.partitions().mapToLong(backend::sizeBytes).sum() + elsewhere.getOrDefault(topic.name(), 0L);
    }

    /** Returns the name. Throws if it is empty. */
    public static String requireName(String name) {
        if (name.isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "the topic name is empty");
        }
        return name;
    }

    /** The requested partitions of a topic, in order, or all if none are requested. Throws NOT_FOUND for others. */
    public static List<Integer> partitions(TopicState topic, List<Integer> requested) {
        if (requested.isEmpty()) {
            return IntStream.range(0, topic.partitionCount()).boxed().toList();
        }
        for (int partition : requested) {
            if (partition < 0 || partition >= topic.partitionCount()) {
                throw TakhinException.of(
                        ErrorCode.NOT_FOUND,
                        "topic " + topic.name() + " has no partition " + partition + ", its partitions are 0 to "
                                + (topic.partitionCount() - 1));
            }
        }
        return List.copyOf(new TreeSet<>(requested));
    }
}
