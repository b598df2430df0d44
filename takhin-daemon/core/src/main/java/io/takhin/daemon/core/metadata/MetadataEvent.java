package io.takhin.daemon.core.metadata;

import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.security.SecurityState;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A decided change. Only {@link MetadataImage#with} applies events; an event is always applicable. */
public sealed interface MetadataEvent {

    /** The cluster has received its permanent id and number of data groups. */
    record ClusterFormatted(String clusterId, int dataGroups) implements MetadataEvent {}

    /** The feature level was raised. */
    record FeatureLevelRaised(int level) implements MetadataEvent {}

    /** A topic was created. */
    record TopicCreated(TopicState topic) implements MetadataEvent {}

    /** A topic was deleted; its id is never reused. */
    record TopicDeleted(TopicId id) implements MetadataEvent {}

    /** Partitions were added, in these data groups; the assignment is that of the new partitions. */
    record PartitionsAdded(
            TopicId id, List<Integer> groups, @Nullable ReplicaAssignment assignment, Generations generations)
            implements MetadataEvent {
        /** Normalizes an empty assignment to null. */
        public PartitionsAdded {
            assignment = ReplicaAssignment.kept(assignment);
        }
    }

    /** Partitions changed their data groups; these are the groups of all partitions. */
    record PartitionsHandedOver(TopicId id, List<Integer> groups, Generations generations) implements MetadataEvent {
        /** Copies the list. */
        public PartitionsHandedOver {
            groups = List.copyOf(groups);
        }
    }

    /** The topic's replication factor was changed; its replicas may follow later. */
    record ReplicationFactorChanged(TopicId id, int replicationFactor) implements MetadataEvent {}

    /** The topic's own configs were replaced by {@code configs}. */
    record ConfigsReplaced(TopicId id, Map<String, String> configs) implements MetadataEvent {}

    /** A mirrored topic has become an ordinary one. */
    record TopicPromoted(TopicId id) implements MetadataEvent {}

    /** The ids from {@code first} to {@code first + count - 1} were allocated. */
    record ProducerIdsAllocated(long first, int count) implements MetadataEvent {}

    /** The settings of the cluster were replaced. */
    record ControlReplaced(ClusterControl control) implements MetadataEvent {}

    /** Users, ACLs, tokens and certificates were replaced. */
    record SecurityReplaced(SecurityState security) implements MetadataEvent {}
}
