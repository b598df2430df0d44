package io.takhin.daemon.port.log;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.BatchHeader;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Appends transactional records once the partition is known to belong to the open transaction of their producer
 * (KIP-890). Otherwise nobody would end the transaction, and read-committed consumers would wait forever. Thread-safe.
 */
@FunctionalInterface
public interface TransactionalAppends {

    /** For protocols without transactions. */
    TransactionalAppends NONE = (_, _, _, _, _) -> CompletableFuture.failedFuture(
            new IllegalStateException("transactional records without a transaction coordinator"));

    /**
     * The transaction that a client names.
     *
     * @param id its transactional id, not empty
     * @param adds whether to add the partition to the transaction if necessary; older clients have done so before
     */
    record Transaction(String id, boolean adds) {}

    /**
     * Starts the append, immediately or once the coordinator has confirmed it. Appends of one producer to one partition
     * start in the order of the calls. Fails with the protocol's exception, without starting it, if the coordinator
     * refuses.
     */
    CompletableFuture<Outcome<Appended>> append(
            String topic,
            int partition,
            Transaction transaction,
            BatchHeader batch,
            Supplier<CompletableFuture<Outcome<Appended>>> append);
}
