package io.takhin.daemon.port.log;

import java.util.OptionalLong;

/**
 * The state of an idempotent or transactional producer in a log (KIP-98, KIP-664).
 *
 * @param epoch its highest epoch
 * @param lastSequence the sequence number of its last record, -1 if unknown
 * @param lastTimestampMs time of its last write, in ms since the epoch
 * @param coordinatorEpoch the epoch of the coordinator that wrote its last marker, -1 for none
 * @param txnStartOffset the first offset of its open transaction, if there is one
 */
public record ActiveProducer(
        long producerId,
        int epoch,
        int lastSequence,
        long lastTimestampMs,
        int coordinatorEpoch,
        OptionalLong txnStartOffset) {}
