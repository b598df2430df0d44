package io.takhin.daemon.kafka.api;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.port.Partitions;
import java.util.concurrent.CompletableFuture;

/** Finds where the records of earlier leaders end (KIP-320). Works on any node, and does not block. */
public final class EpochEnds {

    private EpochEnds() {}

    /**
     * Caps a position that a reader reached in {@code leaderEpoch} at the offset where a later recovery resumed the
     * log, because the offsets from there on were reassigned to other records. Fails with Kafka's exceptions if that
     * offset can't be read.
     */
    public static CompletableFuture<Long> surviving(Partitions backend, PartitionId id, int leaderEpoch, long offset) {
        return backend.metadata()
                .generation(id)
                .recoveryAfter(leaderEpoch)
                .filter(_ -> offset > 0)
                .map(recovery -> backend.endOfEpoch(id, recovery - 1)
                        .thenApply(
                                end -> Math.min(offset, KafkaErrors.require(end).offset())))
                .orElseGet(() -> CompletableFuture.completedFuture(offset));
    }
}
