package io.takhin.daemon.port.log;

import io.takhin.common.admin.cluster.ClusterRecoverPartition;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.OffsetRange;
import java.util.List;

/** An operator's request to salvage a partition that exists, with its checks and replies. */
public record SalvageRequest(TopicState topic, PartitionId partition, boolean dryRun, LogLoss accepted) {

    /**
     * Looks up the partition of a request.
     *
     * @throws TakhinException with NOT_FOUND if there is none
     */
    public static SalvageRequest of(ClusterRecoverPartition.Request request, MetadataImage image) {
        var topic = image.topic(request.topic())
                .orElseThrow(
                        () -> TakhinException.of(ErrorCode.NOT_FOUND, "topic " + request.topic() + " does not exist"));
        if (request.partition() < 0 || request.partition() >= topic.partitionCount()) {
            throw TakhinException.of(
                    ErrorCode.NOT_FOUND,
                    "topic " + topic.name() + " has partitions 0 to " + (topic.partitionCount() - 1) + ", not "
                            + request.partition());
        }
        var loss = request.accepted();
        var accepted = loss == null
                ? LogLoss.NONE
                : new LogLoss(
                        loss.lostOffsets(),
                        loss.ranges().stream()
                                .map(range -> new OffsetRange(range.first(), range.last() + 1))
                                .toList(),
                        loss.unverifiedOffsets(),
                        loss.lostTransactions(),
                        loss.revivedBefore());
        return new SalvageRequest(topic, topic.partition(request.partition()), request.dryRun(), accepted);
    }

    /** The command that shows what the salvage of a partition would lose. */
    public static String dryRunCommand(TopicState topic, PartitionId partition) {
        return "takhin recover " + topic.name() + " " + partition.partition() + " --dry-run";
    }

    /** The partition in messages. */
    public String name() {
        return topic.name() + "-" + partition.partition();
    }

    /** Refuses the request with CONFLICT if the loss exceeds what the request has accepted. */
    public void requireAccepted(LogLoss loss) {
        if (!loss.isWithin(accepted)) {
            throw TakhinException.of(ErrorCode.CONFLICT, "partition " + name() + " would lose more than was accepted")
                    .withHint("run the command again to see what would be lost now");
        }
    }

    /** The error of a salvage that has failed. */
    public TakhinException failure(String problem, Applied applied) {
        return new TakhinException(new AdminError(
                ErrorCode.STORAGE,
                "can't recover partition " + name() + ": " + problem,
                false,
                applied,
                "see takhin health, then run the command again"));
    }

    /** The reply, with the ids of the unreachable nodes. */
    public ClusterRecoverPartition.Reply reply(Change change, LogLoss loss, List<String> unreachable) {
        var ranges = loss.lost().stream()
                .map(range -> new ClusterRecoverPartition.LostRange(range.startOffset(), range.endOffset() - 1))
                .toList();
        return new ClusterRecoverPartition.Reply(
                change,
                dryRun,
                topic.name(),
                partition.partition(),
                new ClusterRecoverPartition.Loss(
                        loss.lostOffsets(),
                        ranges,
                        loss.unverifiedOffsets(),
                        loss.lostTransactions(),
                        loss.revivedBefore()),
                unreachable);
    }
}
