package io.takhin.daemon.kafka.txn;

import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.COMPLETE_COMMIT;
import static org.apache.kafka.coordinator.transaction.TransactionState.EMPTY;
import static org.apache.kafka.coordinator.transaction.TransactionState.ONGOING;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_ABORT;
import static org.apache.kafka.coordinator.transaction.TransactionState.PREPARE_COMMIT;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.server.common.TransactionVersion;
import org.jspecify.annotations.Nullable;

/**
 * The rules of transactions (KIP-98, KIP-360, KIP-890), as functions of a transaction's state and a request.
 * Independent of clock, log and threads. The results match Kafka's coordinator.
 */
final class TxnMachine {

    private TxnMachine() {}

    /**
     * The producer that sends a request.
     *
     * @param id its producer id, -1 if it has none
     * @param epoch its epoch, -1 if it has none
     */
    record Caller(long id, short epoch) {

        /** A producer without an id. */
        static final Caller NEW = new Caller(RecordBatch.NO_PRODUCER_ID, RecordBatch.NO_PRODUCER_EPOCH);

        boolean isNew() {
            return id == RecordBatch.NO_PRODUCER_ID;
        }
    }

    /**
     * InitProducerId: assigns the next epoch, which fences all earlier ones. Aborts an open transaction first.
     *
     * @param freshId an unused producer id, -1 if none was allocated
     */
    static Verdict init(@Nullable Txn found, String id, int timeoutMs, Caller caller, long freshId, long nowMs) {
        var txn = found == null ? newTxn(id, freshId, timeoutMs, nowMs) : Optional.of(found);
        if (txn.isEmpty()) {
            return new Verdict.NeedsProducerId();
        }
        var current = txn.get();
        if (!isKnown(current.producer(), caller) && !current.awaitsRotationTo(caller.id())) {
            return new Verdict.Refuse(Errors.PRODUCER_FENCED);
        }
        return switch (current.state()) {
            case PREPARE_ABORT, PREPARE_COMMIT -> new Verdict.Refuse(Errors.CONCURRENT_TRANSACTIONS);
            // The client retries and then gets a new epoch.
            case ONGOING -> new Verdict.Change(fenced(current, nowMs), Errors.CONCURRENT_TRANSACTIONS);
            case EMPTY, COMPLETE_ABORT, COMPLETE_COMMIT -> nextEpoch(current, timeoutMs, caller, freshId, nowMs);
            case DEAD, PREPARE_EPOCH_FENCE -> throw impossible(current);
        };
    }

    /**
     * InitProducerId of a new producer, if a recovery may have lost epochs of its transactional id. Partitions would
     * refuse an epoch below one that they have seen, so the producer gets another id. Empty if {@link #init} decides.
     *
     * @param recoveredMs when a data group was last recovered
     */
    static Optional<Verdict> initAfterRecovery(
            @Nullable Txn txn, int timeoutMs, Caller caller, long freshId, long recoveredMs, long nowMs) {
        if (txn == null
                || !caller.isNew()
                || txn.state() == ONGOING
                || txn.preparing()
                || (txn.startMs() < 0 ? txn.updatedMs() : txn.startMs()) >= recoveredMs) {
            return Optional.empty();
        }
        return Optional.of(
                freshId == RecordBatch.NO_PRODUCER_ID
                        ? new Verdict.NeedsProducerId()
                        : initialized(txn, txn.producer().rotatedTo(freshId, caller.epoch()), timeoutMs, nowMs));
    }

    /** AddPartitionsToTxn: opens a transaction or adds partitions to it. */
    static Verdict add(
            @Nullable Txn txn, Caller caller, Set<TopicPartition> partitions, TransactionVersion version, long nowMs) {
        var refusal = refusal(txn, caller);
        if (txn == null || refusal != Errors.NONE) {
            return new Verdict.Refuse(refusal);
        }
        if (txn.state() == ONGOING && txn.partitions().containsAll(partitions)) {
            return new Verdict.Keep(txn);
        }
        var all = new HashSet<>(txn.state() == ONGOING ? txn.partitions() : Set.of());
        all.addAll(partitions);
        return new Verdict.Change(
                txn.with(ONGOING, txn.producer().withNext(RecordBatch.NO_PRODUCER_ID), nowMs)
                        .withPartitions(all)
                        .withStart(txn.state() == ONGOING ? txn.startMs() : nowMs)
                        .withVersion(version),
                Errors.NONE);
    }

    /**
     * Why a producer may not write in the transaction; NONE if it may. This is the check before an append (KIP-890).
     */
    static Errors refusal(@Nullable Txn txn, Caller caller) {
        if (txn != null && txn.awaitsRotationTo(caller.id())) {
            return Errors.CONCURRENT_TRANSACTIONS;
        }
        if (txn == null || txn.producer().id() != caller.id()) {
            return Errors.INVALID_PRODUCER_ID_MAPPING;
        }
        if (txn.producer().epoch() != caller.epoch()) {
            return Errors.PRODUCER_FENCED;
        }
        return txn.preparing() ? Errors.CONCURRENT_TRANSACTIONS : Errors.NONE;
    }

    /**
     * Aborts an open transaction on behalf of the coordinator, with an epoch that fences its producer. The producer can
     * still get the new epoch by InitProducerId, unless another producer has called InitProducerId first.
     */
    static Txn fenced(Txn txn, long nowMs) {
        return txn.with(PREPARE_ABORT, txn.producer().bumped(true), nowMs).withVersion(TransactionVersion.TV_2);
    }

    /** The state after all markers are written. */
    static Txn completed(Txn txn, long nowMs) {
        var producer = txn.producer();
        boolean rotates = producer.nextId() != RecordBatch.NO_PRODUCER_ID;
        return txn.with(
                        txn.state() == PREPARE_COMMIT ? COMPLETE_COMMIT : COMPLETE_ABORT,
                        rotates ? producer.rotatedTo(producer.nextId(), producer.lastEpoch()) : producer,
                        nowMs)
                .withPartitions(Set.of());
    }

    private static Optional<Txn> newTxn(String id, long freshId, int timeoutMs, long nowMs) {
        if (freshId == RecordBatch.NO_PRODUCER_ID) {
            return Optional.empty();
        }
        short none = RecordBatch.NO_PRODUCER_EPOCH;
        long noId = RecordBatch.NO_PRODUCER_ID;
        return Optional.of(new Txn(
                id,
                new Txn.Producer(freshId, noId, noId, none, none),
                timeoutMs,
                EMPTY,
                Set.of(),
                -1,
                nowMs,
                TransactionVersion.TV_0));
    }

    /** Whether the caller is the known producer, or was before its id changed (KIP-360). */
    private static boolean isKnown(Txn.Producer producer, Caller caller) {
        return caller.isNew()
                || producer.epoch() == RecordBatch.NO_PRODUCER_EPOCH
                || caller.id() == producer.id()
                || (caller.id() == producer.previousId() && caller.epoch() >= Short.MAX_VALUE - 1);
    }

    private static Verdict nextEpoch(Txn txn, int timeoutMs, Caller caller, long freshId, long nowMs) {
        var producer = txn.producer();
        boolean retried = !caller.isNew() && caller.epoch() == producer.lastEpoch();
        boolean known = caller.isNew()
                || retried
                || caller.epoch() == producer.epoch()
                || producer.epoch() == RecordBatch.NO_PRODUCER_EPOCH;
        Txn.Producer next;
        if (!known) {
            return new Verdict.Refuse(Errors.PRODUCER_FENCED);
        } else if (retried && producer.epoch() != Short.MAX_VALUE) {
            // The response was lost, or the coordinator aborted the transaction: no other producer has this epoch.
            next = producer;
        } else if (!producer.exhausted()) {
            next = producer.bumped(!caller.isNew());
        } else if (freshId != RecordBatch.NO_PRODUCER_ID) {
            next = producer.rotatedTo(freshId, caller.epoch());
        } else {
            return new Verdict.NeedsProducerId();
        }
        return initialized(txn, next, timeoutMs, nowMs);
    }

    private static Verdict initialized(Txn txn, Txn.Producer next, int timeoutMs, long nowMs) {
        return new Verdict.Change(
                txn.with(EMPTY, next, nowMs)
                        .withTimeout(timeoutMs)
                        .withPartitions(Set.of())
                        .withStart(-1),
                Errors.NONE);
    }

    static IllegalStateException impossible(Txn txn) {
        return new IllegalStateException(
                "transactional id " + txn.id() + " is in state " + txn.state() + ", which is never written");
    }
}
