package io.takhin.daemon.kafka.txn;

import org.apache.kafka.common.protocol.Errors;

/** The coordinator's decision on a request for a transactional id. */
sealed interface Verdict {

    /**
     * Changes the state. The new state must be written first.
     *
     * @param next the new state
     * @param answer the error code for the client once it is written
     */
    record Change(Txn next, Errors answer) implements Verdict {}

    /**
     * Changes nothing, because the state is already as requested.
     *
     * @param txn the current state
     */
    record Keep(Txn txn) implements Verdict {}

    /**
     * Rejects the request.
     *
     * @param error the reason
     */
    record Refuse(Errors error) implements Verdict {}

    /** Needs a new producer id: allocate one and retry. */
    record NeedsProducerId() implements Verdict {}
}
