package io.takhin.common.admin.topic;

import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

@Doc("Summary of a topic.")
public record TopicSummary(
        @Doc("Its name.") String name,
        @Doc("Its id, never reused; empty in a dry run.") String id,
        @Doc("The number of partitions.") int partitions,

        @Doc("The actual replication factor of its first partition.")
        int replicationFactor,

        @Doc("Size of its segments on the answering node, in bytes.")
        long sizeBytes,

        @Doc("The number of partitions with a replica that is not in sync; only in topic.list, and absent if it is 0.")
        @Nullable
        Integer underReplicated,

        @Doc("The lowest replication factor of a partition, as after a reassignment to fewer nodes; only in topic.list,"
                + " and absent unless it is below that of the topic.")
        @Nullable
        Integer lowestReplicationFactor,

        @Doc("The number of partitions without a leader that serves them; only in topic.list, and absent if it is 0.")
        @Nullable
        Integer offline) {

    /** A summary without the state of the replicas. */
    public TopicSummary(String name, String id, int partitions, int replicationFactor, long sizeBytes) {
        this(name, id, partitions, replicationFactor, sizeBytes, null, null, null);
    }

    /** A copy with the numbers of under-replicated and offline partitions, and the lowest replication factor. */
    public TopicSummary withReplicas(int count, @Nullable Integer lowest, int offlineCount) {
        return new TopicSummary(
                name,
                id,
                partitions,
                replicationFactor,
                sizeBytes,
                count == 0 ? null : (Integer) count,
                lowest,
                offlineCount == 0 ? null : (Integer) offlineCount);
    }
}
