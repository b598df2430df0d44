package io.takhin.daemon.cluster.partition;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.refused;
import static io.takhin.daemon.cluster.group.AsyncOutcomes.then;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupClient;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.port.log.AppendRequest;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import io.takhin.raft.group.RaftSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/** Validates and proposes appends if this node leads; otherwise it forwards them to the leader. Thread-safe. */
public final class PartitionAppends {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final PartitionLookup partitions;
    private final RemotePartitions elsewhere;
    private final FreeSpaceGuard space;
    private final Clock clock;
    /** The number of appends that are being forwarded. */
    private final AtomicInteger forwarding = new AtomicInteger();

    /** Appends to the partitions that {@code partitions} finds. */
    public PartitionAppends(PartitionLookup partitions, RemotePartitions elsewhere, RaftPorts ports) {
        this.partitions = partitions;
        this.elsewhere = elsewhere;
        this.space = ports.space();
        this.clock = ports.clock();
    }

    /** Completes when a majority has the batches on disk and the leader has applied them. */
    public CompletableFuture<Outcome<Appended>> append(PartitionId id, AppendRequest request) {
        return then(
                partitions.assigned(id).flatMap(assigned -> writable(id, assigned)),
                assigned -> request.leaderOnly() || partitions.isHere(id, assigned)
                        ? then(
                                partitions.open(id, assigned),
                                open -> request.leaderOnly()
                                        ? open.group().leaderWait().awaited(append(id, open, request))
                                        : append(id, open, request))
                        : forward(
                                new AppendEntry.Item(id, request.origin(), request.batches()),
                                elsewhere.locations().client(assigned.number())));
    }

    /**
     * Rejects appends to an abandoned data group. Its leader may have just returned, and not know yet that the group is
     * being replaced.
     */
    private Outcome<PartitionLookup.Assigned> writable(PartitionId id, PartitionLookup.Assigned assigned) {
        var image = partitions.groups().image();
        return image.control().isAbandoned(assigned.number())
                ? Outcome.reject(Reason.NOT_LEADER, "partition " + image.nameOf(id) + " moves to another data group")
                : Outcome.done(assigned);
    }

    private CompletableFuture<Outcome<Appended>> append(
            PartitionId id, PartitionLookup.Open open, AppendRequest request) {
        var group = open.group();
        if (request.leaderOnly() && !group.leads() && !group.takesOver()) {
            return refused(
                    Reason.NOT_LEADER,
                    "this node does not lead partition "
                            + partitions.groups().image().nameOf(id));
        }
        if (!request.leaderOnly() && !group.leads()) {
            // Only the leader validates, because validation stamps the append time, and a batch that is already stamped
            // fails validation.
            return retriableAfterElection(
                    group, forward(new AppendEntry.Item(id, request.origin(), request.batches()), group.client()));
        }
        var full = space.refusal(request.origin());
        if (full.isPresent() && group.leads()) {
            return refused(full.get());
        }
        try {
            return then(
                    open.log().validate(request.batches(), request.origin()),
                    batches -> propose(id, open.group(), batches, request));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Proposes validated batches on this node. The proposer refuses them if this node's leadership has just ended. */
    private CompletableFuture<Outcome<Appended>> propose(
            PartitionId id, DataGroupMember group, Validated batches, AppendRequest request) {
        if (request.leaderOnly()) {
            return group.appendInOrder(id, batches, request.more());
        }
        return forwarding.get() == 0
                ? group.append(id, batches, request.more())
                : retriableAfterElection(group, group.appendInOrder(id, batches, request.more()));
    }

    /**
     * Makes a sequence error retriable while the leader is new. Forwarded appends are sent again during an election, so
     * later appends can overtake them.
     */
    private static CompletableFuture<Outcome<Appended>> retriableAfterElection(
            DataGroupMember group, CompletableFuture<Outcome<Appended>> answer) {
        return answer.thenApply(outcome -> group.hasNewLeader(TIMEOUT) ? sequenceErrorAsRetriable(outcome) : outcome);
    }

    private CompletableFuture<Outcome<Appended>> forward(AppendEntry.Item item, RaftGroupClient client) {
        var entry = item.batches().remaining() > RaftSettings.APPEND_BYTES_MAX
                ? AppendEntry.withoutCopy(clock.millis(), item)
                : List.of(new AppendEntry(clock.millis(), List.of(item)).toBytes());
        forwarding.incrementAndGet();
        return client.send(entry, TIMEOUT)
                .whenComplete((_, _) -> forwarding.decrementAndGet())
                .thenApply(outcome -> outcome.flatMap(
                        reply -> AppendReply.read(ByteBuffer.wrap(reply), 1).getFirst()))
                .thenApply(outcome -> notOpenYet(item.partition(), outcome));
    }

    /**
     * Adjusts the outcome of an append to a new partition, which is in the metadata before its data group has opened
     * it.
     */
    private Outcome<Appended> notOpenYet(PartitionId id, Outcome<Appended> outcome) {
        return outcome instanceof Outcome.Rejected<Appended>(var rejection)
                        && rejection.reason() == Reason.UNKNOWN_PARTITION
                ? partitions.assigned(id).flatMap(_ -> partitions.beingOpened(id))
                : outcome;
    }

    /**
     * Turns the rejection of an append that has overtaken earlier appends into a retriable error. The append succeeds
     * when the caller resends all of them in order.
     */
    private static Outcome<Appended> sequenceErrorAsRetriable(Outcome<Appended> outcome) {
        return outcome instanceof Outcome.Rejected<Appended>(var rejection)
                        && rejection.reason() == Reason.OUT_OF_ORDER_SEQUENCE
                ? Outcome.reject(Reason.NOT_READY, "earlier batches may be missing: " + rejection.message())
                : outcome;
    }
}
