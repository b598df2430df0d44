package io.takhin.daemon.admin.group;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.admin.Call;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.group.ConsumerGroupAdmin;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.Committed;
import io.takhin.daemon.port.group.ConsumerGroupAdmin.NamedPartition;
import io.takhin.daemon.port.group.ConsumerPosition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Functions for the handlers of consumer group methods. */
record ConsumerGroups(ClusterState backend, ConsumerGroupAdmin groups) {

    /** By topic, then by partition number. */
    static final Comparator<NamedPartition> ORDER =
            Comparator.comparing(NamedPartition::topic).thenComparingInt(NamedPartition::partition);

    private static final int CONCURRENT_GROUPS = 20;

    /** Describes a consumer group; empty if it doesn't exist. */
    Optional<ConsumerGroupAdmin.Description> find(String name, Call call) {
        try {
            return Optional.of(describe(name, call));
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.NOT_FOUND) {
                return Optional.empty();
            }
            throw e;
        }
    }

    /** Describes a consumer group. Throws NOT_FOUND if it doesn't exist. */
    ConsumerGroupAdmin.Description describe(String name, Call call) {
        if (name.isEmpty()) {
            throw TakhinException.of(ErrorCode.USAGE, "the group name is empty");
        }
        return call.read(groups.describe(name, call.left()));
    }

    /** The position of a consumer group in each partition of its topics. */
    Map<NamedPartition, ConsumerPosition> positions(ConsumerGroupAdmin.Description found, Call call) {
        return call.read(ConsumerPosition.of(groups, found.group(), found.members(), backend.metadata(), call.left()));
    }

    /** The committed offsets of a consumer group. */
    Map<NamedPartition, Long> offsets(String name, Call call) {
        var offsets = new TreeMap<NamedPartition, Long>(ORDER);
        for (Committed committed : call.read(groups.offsets(name, call.left()))) {
            offsets.put(committed.partition(), committed.offset());
        }
        return offsets;
    }

    /**
     * The consumer groups in {@code all} that have an assignment or a committed offset for a partition of the topic.
     */
    List<ConsumerGroupAdmin.Group> reading(String topic, List<ConsumerGroupAdmin.Group> all, Call call) {
        var partitions = Set.copyOf(ofTopics(List.of(topic)));
        var found = new ArrayList<ConsumerGroupAdmin.Group>();
        for (int from = 0; from < all.size(); from += CONCURRENT_GROUPS) {
            var some = all.subList(from, Math.min(all.size(), from + CONCURRENT_GROUPS));
            var offsets = some.stream()
                    .map(group -> ConsumerPosition.of(groups, group, List.of(), backend.metadata(), call.left()))
                    .toList();
            var described = some.stream()
                    .map(group -> groups.describe(group.name(), call.left()))
                    .toList();
            for (int i = 0; i < some.size(); i++) {
                var committed = call.read(offsets.get(i)).keySet().stream();
                // The consumer group may have been deleted meanwhile.
                var assigned = call.outcome(described.get(i))
                                instanceof Outcome.Done<ConsumerGroupAdmin.Description>(var group)
                        ? group.members().stream().flatMap(member -> member.assigned().stream())
                        : Stream.<NamedPartition>empty();
                if (Stream.concat(committed, assigned).anyMatch(partitions::contains)) {
                    found.add(some.get(i));
                }
            }
        }
        return found;
    }

    /** The id of a partition; empty if it doesn't exist. */
    Optional<PartitionId> partition(NamedPartition partition) {
        return backend.metadata()
                .topic(partition.topic())
                .filter(topic -> partition.partition() < topic.partitionCount())
                .map(topic -> topic.partition(partition.partition()));
    }

    /** All partitions of some topics. Throws NOT_FOUND if a topic doesn't exist. */
    List<NamedPartition> ofTopics(Collection<String> topics) {
        var image = backend.metadata();
        return new TreeSet<>(topics)
                .stream()
                        .flatMap(name -> {
                            var topic = image.topic(name)
                                    .orElseThrow(() -> TakhinException.of(
                                            ErrorCode.NOT_FOUND, "topic \"" + name + "\" does not exist"));
                            return topic.partitions().map(partition -> new NamedPartition(name, partition.partition()));
                        })
                        .toList();
    }
}
