package io.takhin.daemon.kafka.txn;

import static org.apache.kafka.coordinator.transaction.TransactionState.ONGOING;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_COMMIT;

import io.takhin.daemon.kafka.txn.TxnMachine.Caller;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.TransactionResult;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's decision on EndTxn, as a function of the transaction's state and the request. It depends on the
 * client's transaction version. Up to version 1, a producer keeps its epoch (KIP-98). From version 2 on, each end
 * increments it (KIP-890), which distinguishes a retry from the end of the next transaction.
 *
 * <p>The coordinator aborts a transaction after its timeout, with an epoch that fences the producer. A later commit is
 * answered with PRODUCER_FENCED, from which applications can recover. Kafka does the same for old clients, but returns
 * INVALID_TXN_STATE to new ones.
 */
final class EndTxnRules {

    private EndTxnRules() {}

    /**
     * Decides to commit or abort. The markers are written afterwards.
     *
     * @param version the client's transaction version
     * @param freshId an unused producer id, -1 if none was allocated
     */
    static Verdict decide(
            @Nullable Txn txn,
            Caller caller,
            TransactionResult result,
            TransactionVersion version,
            long freshId,
            long nowMs) {
        if (txn == null) {
            return new Verdict.Refuse(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        if (txn.awaitsRotationTo(caller.id())) {
            return new Verdict.Refuse(Errors.CONCURRENT_TRANSACTIONS);
        }
        return version.supportsEpochBump()
                ? withEpochBump(txn, caller, result, version, freshId, nowMs)
                : withoutEpochBump(txn, caller, result, version, nowMs);
    }

    private static Verdict withoutEpochBump(
            Txn txn, Caller caller, TransactionResult result, TransactionVersion version, long nowMs) {
        if (txn.producer().id() != caller.id()) {
            return new Verdict.Refuse(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        if (txn.producer().epoch() != caller.epoch()) {
            return new Verdict.Refuse(Errors.PRODUCER_FENCED);
        }
        return switch (txn.state()) {
            case ONGOING -> prepare(txn, result, version, RecordBatch.NO_PRODUCER_ID, nowMs);
            case PREPARE_COMMIT, PREPARE_ABORT, COMPLETE_COMMIT, COMPLETE_ABORT ->
                decided(txn) == result ? repeated(txn) : new Verdict.Refuse(Errors.INVALID_TXN_STATE);
            case EMPTY -> new Verdict.Refuse(Errors.INVALID_TXN_STATE);
            case DEAD, PREPARE_EPOCH_FENCE -> throw TxnMachine.impossible(txn);
        };
    }

    private static Verdict withEpochBump(
            Txn txn, Caller caller, TransactionResult result, TransactionVersion version, long freshId, long nowMs) {
        var producer = txn.producer();
        boolean retryAfterRotation =
                producer.previousId() == caller.id() && caller.epoch() >= Short.MAX_VALUE - 1 && producer.epoch() == 0;
        if (producer.id() != caller.id() && !retryAfterRotation) {
            return new Verdict.Refuse(Errors.INVALID_PRODUCER_ID_MAPPING);
        }
        boolean retry = retryAfterRotation || producer.epoch() == caller.epoch() + 1;
        if (!retry && producer.epoch() != caller.epoch()) {
            return new Verdict.Refuse(Errors.PRODUCER_FENCED);
        }
        boolean commit = result == TransactionResult.COMMIT;
        return switch (txn.state()) {
            case ONGOING ->
                retry ? new Verdict.Refuse(Errors.PRODUCER_FENCED) : prepare(txn, result, version, freshId, nowMs);
            case PREPARE_COMMIT, PREPARE_ABORT, COMPLETE_COMMIT, COMPLETE_ABORT -> {
                if (retry) {
                    yield retried(txn, caller, result, freshId, nowMs);
                }
                if (txn.preparing()) {
                    // This request ends the next transaction: the client got its new epoch before the markers of the
                    // current transaction were written. Kafka would fence the producer.
                    yield new Verdict.Refuse(Errors.CONCURRENT_TRANSACTIONS);
                }
                yield endEmpty(txn, commit, version, freshId, nowMs);
            }
            case EMPTY ->
                retry ? new Verdict.Refuse(Errors.PRODUCER_FENCED) : endEmpty(txn, commit, version, freshId, nowMs);
            case DEAD, PREPARE_EPOCH_FENCE -> throw TxnMachine.impossible(txn);
        };
    }

    /**
     * The end of a transaction without partitions. Only an abort is allowed, because the client may not know that there
     * are none.
     */
    private static Verdict endEmpty(Txn txn, boolean commit, TransactionVersion version, long freshId, long nowMs) {
        return commit
                ? new Verdict.Refuse(Errors.INVALID_TXN_STATE)
                : prepare(txn, TransactionResult.ABORT, version, freshId, nowMs);
    }

    private static Verdict retried(Txn txn, Caller caller, TransactionResult result, long freshId, long nowMs) {
        if (decided(txn) == result) {
            // The answer contains the producer's next epoch. The epoch reserved for fencing has no successor, so
            // transactions with that epoch could not be distinguished from each other (KAFKA-20090).
            boolean reserved = txn.producer().epoch() == Short.MAX_VALUE && !txn.preparing();
            if (!reserved) {
                return repeated(txn);
            }
            return freshId == RecordBatch.NO_PRODUCER_ID
                    ? new Verdict.NeedsProducerId()
                    : new Verdict.Change(
                            txn.with(txn.state(), txn.producer().rotatedTo(freshId, caller.epoch()), nowMs),
                            Errors.NONE);
        }
        // A producer never commits after an abort, so the coordinator aborted the transaction after its timeout.
        return new Verdict.Refuse(
                result == TransactionResult.COMMIT ? Errors.PRODUCER_FENCED : Errors.INVALID_TXN_STATE);
    }

    private static Verdict repeated(Txn txn) {
        return txn.preparing() ? new Verdict.Refuse(Errors.CONCURRENT_TRANSACTIONS) : new Verdict.Keep(txn);
    }

    /** The outcome of a transaction that is decided or complete. */
    static TransactionResult decided(Txn txn) {
        return txn.state() == PREPARE_COMMIT || txn.state() == TransactionState.COMPLETE_COMMIT
                ? TransactionResult.COMMIT
                : TransactionResult.ABORT;
    }

    private static Verdict prepare(
            Txn txn, TransactionResult result, TransactionVersion version, long freshId, long nowMs) {
        var producer = txn.producer();
        if (version.supportsEpochBump()) {
            if (producer.exhausted() && freshId == RecordBatch.NO_PRODUCER_ID) {
                return new Verdict.NeedsProducerId();
            }
            producer = producer.withNext(producer.exhausted() ? freshId : RecordBatch.NO_PRODUCER_ID)
                    .bumped(true);
        }
        return new Verdict.Change(
                txn.with(result == TransactionResult.COMMIT ? PREPARE_COMMIT : PREPARE_ABORT, producer, nowMs)
                        .withStart(txn.state() == ONGOING ? txn.startMs() : nowMs)
                        .withVersion(version),
                Errors.NONE);
    }
}
