package io.takhin.daemon.port.log;

import io.takhin.common.error.FileErrors;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import java.nio.file.FileSystemException;
import java.util.List;

/**
 * A partition whose log on this node is unusable until the cause is fixed. The partition's other replicas are not
 * affected.
 *
 * @param cause the class of the failure
 * @param reason what failed, for people
 */
public record OfflineReplica(PartitionId partition, OfflineCause cause, String reason) {

    /** A replica that went offline because of an exception. */
    public static OfflineReplica of(PartitionId partition, Throwable failure) {
        var message = failure instanceof FileSystemException e ? FileErrors.describe(e) : failure.getMessage();
        return new OfflineReplica(partition, OfflineCause.of(failure), message == null ? failure.toString() : message);
    }

    /** Describes several offline replicas in one line for users. */
    public static String text(List<OfflineReplica> offline, MetadataImage metadata) {
        var first = offline.getFirst();
        var topic = first.partition.topicId();
        var name = metadata.topic(topic).map(TopicState::name).orElseGet(topic::toString) + "-"
                + first.partition.partition();
        return (offline.size() == 1
                        ? "the replica of partition " + name + " is offline: "
                        : offline.size() + " replicas are offline, first " + name + ": ")
                + first.reason;
    }
}
