package io.takhin.daemon.kafka.txn;

import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;

/**
 * The state of a transactional id.
 *
 * <pre>
 *              ┌──────────────── abort without partitions   ───────────────┐
 *   EMPTY ──► ONGOING ──► PREPARE_COMMIT ──► COMPLETE_COMMIT ──► ONGOING   │
 *     ▲          └──────► PREPARE_ABORT ◄──────────────────────────────────┘
 *     │                        └───────────► COMPLETE_ABORT ───► ONGOING …
 *     └── InitProducerId from EMPTY and COMPLETE_*
 * </pre>
 *
 * @param id the transactional id
 * @param producer the producer that may write
 * @param timeoutMs maximum duration of a transaction
 * @param state the state of the current or last transaction
 * @param partitions partitions of the current transaction; empty once all markers are written
 * @param startMs start time of the transaction, -1 for none
 * @param updatedMs time of the last change
 * @param version the client's transaction version: from 2 on, each end increments the epoch (KIP-890)
 */
record Txn(
        String id,
        Producer producer,
        int timeoutMs,
        TransactionState state,
        Set<TopicPartition> partitions,
        long startMs,
        long updatedMs,
        TransactionVersion version) {

    Txn {
        partitions = Set.copyOf(partitions);
    }

    /**
     * The identity of a producer.
     *
     * @param id its producer id
     * @param previousId the previous producer id, to recognise a retry across a change of ids
     * @param nextId the producer id after this transaction, -1 if it doesn't change
     * @param epoch the only epoch that may write; -1 before the first one
     * @param lastEpoch the previous epoch, if its owner may still retry, otherwise -1
     */
    record Producer(long id, long previousId, long nextId, short epoch, short lastEpoch) {

        /** Whether no further epoch can be assigned. The last one is reserved for fencing. */
        boolean exhausted() {
            return epoch >= Short.MAX_VALUE - 1;
        }

        /** Increments the epoch. With {@code rememberLast}, the owner of the current epoch may still retry. */
        Producer bumped(boolean rememberLast) {
            short next = epoch == Short.MAX_VALUE ? epoch : (short) (epoch + 1);
            return new Producer(id, id, nextId, next, rememberLast ? epoch : RecordBatch.NO_PRODUCER_EPOCH);
        }

        /** Changes the producer id and starts with epoch 0. */
        Producer rotatedTo(long newId, short newLastEpoch) {
            return new Producer(newId, id, RecordBatch.NO_PRODUCER_ID, (short) 0, newLastEpoch);
        }

        /** Sets the producer id that replaces this one after the transaction. */
        Producer withNext(long newNextId) {
            return new Producer(id, id, newNextId, epoch, lastEpoch);
        }
    }

    /** Whether the transaction is decided and its markers are being written. */
    boolean preparing() {
        return state == TransactionState.PREPARE_COMMIT || state == TransactionState.PREPARE_ABORT;
    }

    /**
     * Whether a producer id is the one that the response to EndTxn has announced, and that becomes valid when the
     * markers are written (KAFKA-18660).
     */
    boolean awaitsRotationTo(long producerId) {
        return preparing() && producerId != RecordBatch.NO_PRODUCER_ID && producer.nextId() == producerId;
    }

    /** Whether an open transaction has exceeded its timeout. */
    boolean timedOut(long nowMs) {
        return state == TransactionState.ONGOING && startMs + timeoutMs < nowMs;
    }

    /** Whether the id was unused for so long that it can be removed. */
    boolean expired(long nowMs, long expirationMs) {
        return state.isExpirationAllowed() && updatedMs + expirationMs <= nowMs;
    }

    Txn with(TransactionState newState, Producer newProducer, long nowMs) {
        return new Txn(id, newProducer, timeoutMs, newState, partitions, startMs, nowMs, version);
    }

    Txn withPartitions(Set<TopicPartition> newPartitions) {
        return new Txn(id, producer, timeoutMs, state, newPartitions, startMs, updatedMs, version);
    }

    Txn withStart(long newStartMs) {
        return new Txn(id, producer, timeoutMs, state, partitions, newStartMs, updatedMs, version);
    }

    Txn withTimeout(int newTimeoutMs) {
        return new Txn(id, producer, newTimeoutMs, state, partitions, startMs, updatedMs, version);
    }

    Txn withVersion(TransactionVersion newVersion) {
        return new Txn(id, producer, timeoutMs, state, partitions, startMs, updatedMs, newVersion);
    }
}
