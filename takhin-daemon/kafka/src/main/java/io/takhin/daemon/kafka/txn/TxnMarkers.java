package io.takhin.daemon.kafka.txn;

import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;

/** Writes transaction markers. */
@FunctionalInterface
public interface TxnMarkers {

    /** Writes a marker. Completes with NONE once it is durable, otherwise with Kafka's error. Never fails. */
    CompletableFuture<Errors> write(TopicPartition partition, TxnMarker marker);
}
