package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import org.apache.kafka.common.requests.TransactionResult;

/**
 * A marker that ends a transaction.
 *
 * @param producer the producer of the transaction
 * @param result commit or abort
 * @param coordinatorEpoch the coordinator's leader epoch
 * @param version the client's transaction version
 */
public record TxnMarker(Writer producer, TransactionResult result, int coordinatorEpoch, short version) {}
