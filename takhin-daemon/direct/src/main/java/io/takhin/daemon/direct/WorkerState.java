package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendOrigin;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataMachine;
import io.takhin.daemon.core.replica.LogEffect;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the partitions of one {@link AppendWorker}. The worker takes the place of a data group, and its queue
 * that of the Raft log: {@link DataMachine} decides every append and command against this image, and this class writes
 * the result to the partition logs. The image changes only after the write, so it is never ahead of them.
 *
 * <p>A topic enters the image when one of its partitions is first used. Only the worker's thread may change the state;
 * any thread may read {@link #image}.
 */
final class WorkerState {

    /** The leader epoch never changes on a standalone node. */
    static final int LEADER_EPOCH = 0;

    private static final Logger LOG = LoggerFactory.getLogger(WorkerState.class);

    private final DirectPorts ports;
    private final ServedPartitions partitions;
    private final ProducerMemory memory;
    private final SnapshotWriter snapshots;
    private volatile DataGroupImage image;

    WorkerState(DirectPorts ports, ServedPartitions partitions, ProducerMemory memory, SnapshotWriter snapshots) {
        this.snapshots = snapshots;
        this.ports = ports;
        this.partitions = partitions;
        this.memory = memory;
        this.image = DataGroupImage.empty(0).at(ports.store().image().featureLevel());
    }

    DataGroupImage image() {
        return image;
    }

    /** Sets the state of a partition before the worker starts. */
    void restore(DirectPartition partition, PartitionState state) {
        image = with(partition).with(partition.id(), state);
    }

    private DataGroupImage with(DirectPartition partition) {
        return image.has(partition.id()) ? raised() : raised().with(partition.topic(), 0);
    }

    /** The image at the node's feature level, which may have been raised since the last change. */
    private DataGroupImage raised() {
        int level = ports.store().image().featureLevel();
        return image.featureLevel() < level ? image.at(level) : image;
    }

    /** Validates, decides and writes an append. Readers do not see the records yet. */
    Outcome<Appended> append(DirectPartition partition, AppendRequest request) throws IOException {
        return switch (partition.log().validate(request.batches(), request.origin())) {
            case Outcome.Done<Validated>(var batches) -> append(partition, batches);
            case Outcome.Rejected<Validated>(var rejection) -> new Outcome.Rejected<>(rejection);
            case Outcome.Unknown<Validated>(var message) -> new Outcome.Unknown<>(message);
        };
    }

    private Outcome<Appended> append(DirectPartition partition, Validated batches) throws IOException {
        var refusal = batches.origin() == AppendOrigin.CLIENT
                ? memory.refusal(image, partition.id(), batches.batches())
                : Optional.<Rejection>empty();
        if (refusal.isPresent()) {
            return new Outcome.Rejected<>(refusal.get());
        }
        var item = new AppendEntry.Item(partition.id(), batches.origin(), batches.batches());
        var applied = DataMachine.append(
                with(partition), LEADER_EPOCH, new AppendEntry(ports.clock().millis(), List.of(item)));
        for (var effect : applied.effects()) {
            partition.log().appendHidden(((LogEffect.Append) effect).stamped());
        }
        image = applied.image();
        return ((DataMachine.Reply.Appends) applied.reply())
                .outcomes()
                .getFirst()
                .map(done -> new Appended(
                        done.baseOffset(),
                        done.endOffsetExclusive(),
                        batches.appendTimeMs(),
                        done.startOffset(),
                        done.duplicate()));
    }

    /** Decides a trim and, unless it is a dry run, makes it durable. Returns the start offset. */
    Outcome<Long> trim(DirectPartition partition, long beforeOffset, boolean dryRun) throws IOException {
        var id = partition.id();
        var applied = DataMachine.command(
                with(partition), 0, new DataCommand.Trim(id.topicId(), id.partition(), beforeOffset));
        var reply = ((DataMachine.Reply.Command) applied.reply()).reply();
        if (reply.refusal() != null) {
            return new Outcome.Rejected<>(reply.refusal());
        }
        if (!dryRun) {
            // After a power failure the log must not end before its start offset.
            partition.log().flush();
            partition.log().advanceHighWatermark(partition.log().endOffset());
            trimLog(partition, reply.value());
            image = applied.image();
            ports.logs().syncStartOffsets();
        }
        return Outcome.done(reply.value());
    }

    /** Applies a command of {@link DataMaintenance}. Returns the partitions whose start offset has advanced. */
    List<DirectPartition> apply(DataCommand command) {
        var applied = DataMachine.command(raised(), 0, command);
        var trimmed = new ArrayList<DirectPartition>();
        for (var effect : applied.effects()) {
            if (effect instanceof LogEffect.Trim(var id, var start)) {
                // The partitions of other workers are empty in this image, so their start offset is 0.
                partitions
                        .find(id)
                        .filter(partition -> start > partition.log().startOffset())
                        .ifPresent(partition -> {
                            retain(partition, start);
                            trimmed.add(partition);
                        });
            }
        }
        image = applied.image();
        return trimmed;
    }

    private void trimLog(DirectPartition partition, long startOffset) throws IOException {
        if (startOffset > partition.log().startOffset()) {
            snapshots.include(partition.id(), startOffset);
        }
        partition.log().trimTo(startOffset);
    }

    private void retain(DirectPartition partition, long startOffset) {
        try {
            trimLog(partition, startOffset);
        } catch (IOException e) {
            LOG.atError()
                    .addKeyValue("partition", partition.id())
                    .setCause(e)
                    .log("Could not delete expired records; this will be retried");
        }
    }
}
