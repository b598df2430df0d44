package io.takhin.daemon.cluster.apply;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.log.DamagedLogException;
import io.takhin.daemon.port.log.ReplicaLog;
import io.takhin.daemon.port.log.ReplicaStore;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Brings the files of an offline replica to a state of its partition, with records of other members. Damaged batches
 * are replaced, and missing ones are copied. If no member has a usable replica, the failure tells the operator how to
 * request a salvage, which may lose records. The survivor of a data group that an operator has given up salvages its
 * logs without a request. Blocks the caller.
 *
 * @param emptied the partitions whose logs were emptied; a later attempt resumes their copies
 * @param newest the newest image of the data group
 */
record ReplicaRepair(
        Supplier<DataGroupImage> newest,
        Replicas replicas,
        ReplicaCopies copies,
        RaftGroupMachine.History history,
        Set<PartitionId> emptied,
        FaultHandler faults) {
    private static final String NO_COPY = "; no other node can provide the records now";

    /** Reopens a log, with exactly the records of a state. */
    ReplicaLog restore(TopicState topic, PartitionId partition, PartitionState state) throws IOException {
        boolean damaged =
                replicas.offline().isDamaged(partition) && replicas.offline().isReplicated();
        // Without records in this state, the Raft log has all of them, and a salvage loses nothing.
        if (replicas.store().isSalvageRequested(topic, partition) || (damaged && state.endOffset() == 0)) {
            return salvage(topic, partition, state);
        }
        try {
            var repaired = damaged ? Optional.of(repair(topic, partition, state)) : Optional.<String>empty();
            var log = replicas.reopen(topic, partition);
            if (log.endOffset() < state.endOffset()) {
                copy(topic, log, state);
            } else {
                LogEffects.restore(log, state);
            }
            repaired.ifPresent(how -> faults.replicaRepaired(name(topic, partition), how));
            return log;
        } catch (IOException e) {
            if (replicas.isLossAccepted(partition)) {
                return salvage(topic, partition, state);
            }
            throw e;
        }
    }

    private ReplicaLog salvage(TopicState topic, PartitionId partition, PartitionState state) throws IOException {
        var others = history.peers().stream()
                .<ReplicaStore.Batches>map(peer -> new CatchUp(copies.from(peer), partition)::validRecords)
                .toList();
        long lost = replicas.store().salvage(topic, partition, state, others);
        faults.replicaRepaired(
                name(topic, partition),
                lost == 0 ? "no record is lost" : "offsets without a valid copy, whose records are lost: " + lost);
        var log = replicas.reopen(topic, partition);
        log.skipTo(state.endOffset());
        LogEffects.restore(log, state);
        return log;
    }

    /**
     * Replaces damaged batches by those of another member. The log is deleted only after all of its records have been
     * read from that member. Returns what the operator is told once the log is complete.
     */
    private String repair(TopicState topic, PartitionId partition, PartitionState state) throws IOException {
        var problem = replicas.offline()
                .problem(partition)
                .orElse("its log is damaged")
                .replace(OfflineReplicas.REPLACED, "")
                .replace(advice(topic, partition), "");
        var failure = new DamagedLogException(problem + advice(topic, partition));
        for (var peer : history.peers()) {
            try {
                var source = new CatchUp(copies.from(peer), partition);
                source.requirePresent();
                markIncomplete(partition);
                var replaced = replicas.store().repair(topic, partition, state, source::records);
                if (replaced.isEmpty()) {
                    source.requireReadable(state);
                    replicas.store().empty(topic, partition);
                    emptied.add(partition);
                }
                return replaced.isEmpty()
                        ? "copied from another node: all records"
                        : "record batches copied from another node: " + replaced.getAsInt();
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    /**
     * Copies records that the Raft log does not have from another member. A compacted partition is copied completely,
     * because the other replicas may have removed tombstones that this log has never seen.
     */
    void copy(TopicState topic, ReplicaLog log, PartitionState state) throws IOException {
        var failure = new IOException("its records from offset " + log.endOffset() + " to " + state.endOffset()
                + " are missing" + advice(topic, log.id()));
        for (var peer : history.peers()) {
            try {
                var source = new CatchUp(copies.from(peer), log.id());
                if (newest.get().has(log.id())) {
                    source.requirePresent();
                }
                if (log.mayHaveGaps() && !emptied.contains(log.id())) {
                    if (log.sizeBytes() > 0) {
                        source.requireReadable(state);
                    }
                    markIncomplete(log.id());
                    source.empty(log, state);
                    emptied.add(log.id());
                }
                source.run(log, state);
                // The Raft log does not have these records, and the other member may leave.
                log.flush();
                return;
            } catch (IOException e) {
                failure.addSuppressed(e);
            }
        }
        throw failure;
    }

    private void markIncomplete(PartitionId partition) throws IOException {
        replicas.incomplete().mark(partition, newest.get().group(), history);
    }

    private String advice(TopicState topic, PartitionId partition) {
        return NO_COPY
                + replicas.store()
                        .salvageRequest(topic, partition)
                        .map(file -> ". If no intact replica returns, create the empty file " + file
                                + " on this node to continue with the records that are valid in any replica")
                        .orElse("");
    }

    private static String name(TopicState topic, PartitionId partition) {
        return topic.name() + "-" + partition.partition();
    }
}
