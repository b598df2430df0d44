package io.takhin.daemon.kafka.api;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.log.PartitionLeader;
import io.takhin.daemon.port.log.PartitionStatus;
import java.util.Optional;
import java.util.OptionalInt;
import org.apache.kafka.common.protocol.Errors;

/** Checks whether this node leads a partition. */
public final class Leadership {

    private Leadership() {}

    /**
     * The error code for a request to a partition: NONE if this node leads it and the client's leader epoch is current.
     *
     * @param knownEpoch the leader epoch in the request, -1 for none (KIP-320)
     */
    public static Errors check(Partitions backend, PartitionId partition, int knownEpoch) {
        return check(backend, partition, knownEpoch, true);
    }

    /**
     * The error code for a request to a partition: NONE if this node may serve it and the client's leader epoch is
     * current. Unless {@code leaderOnly} is set, followers may serve it too (KIP-392).
     */
    public static Errors check(Partitions backend, PartitionId partition, int knownEpoch, boolean leaderOnly) {
        return switch (backend.leader(partition)) {
            case Outcome.Done<PartitionLeader>(var leader) -> {
                if (leaderOnly && !leader.here()) {
                    yield Errors.NOT_LEADER_OR_FOLLOWER;
                }
                if (knownEpoch < 0 || knownEpoch == leader.epoch()) {
                    yield Errors.NONE;
                }
                yield knownEpoch < leader.epoch() ? Errors.FENCED_LEADER_EPOCH : Errors.UNKNOWN_LEADER_EPOCH;
            }
            case Outcome.Rejected<PartitionLeader>(var rejection) -> KafkaErrors.of(rejection.reason());
            case Outcome.Unknown<PartitionLeader> _ -> Errors.LEADER_NOT_AVAILABLE;
        };
    }

    /** The epoch of a partition's current leader; -1 if this node doesn't know it. */
    public static int epoch(Partitions backend, PartitionId partition) {
        return backend.leader(partition) instanceof Outcome.Done<PartitionLeader>(var leader) ? leader.epoch() : -1;
    }

    /** The node id of a partition's leader; empty if this node knows none. */
    public static OptionalInt leader(Partitions backend, PartitionId partition) {
        return status(backend, partition).map(PartitionStatus::leader).orElse(OptionalInt.empty());
    }

    /** The status of a partition; empty if this node doesn't know it. */
    public static Optional<PartitionStatus> status(Partitions backend, PartitionId partition) {
        return switch (backend.status(partition)) {
            case Outcome.Done<PartitionStatus>(var status) -> Optional.of(status);
            case Outcome.Rejected<PartitionStatus> _, Outcome.Unknown<PartitionStatus> _ -> Optional.empty();
        };
    }
}
