package io.takhin.daemon.kafka.txn;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.SimpleHandler;
import io.takhin.daemon.kafka.coordinator.CoordinatorTopic;
import io.takhin.daemon.port.ClusterState;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/** The handlers of transaction APIs except InitProducerId. */
public final class TxnHandlers {

    private TxnHandlers() {}

    /**
     * Creates all handlers.
     *
     * @param groups the topic of the consumer groups whose offsets can be part of transactions
     * @param markers writes markers on this node for coordinators on other nodes
     */
    public static List<ApiHandler<?>> of(
            ClusterState backend, TxnCoordinator coordinator, CoordinatorTopic groups, TxnMarkers markers) {
        var changes = new TxnChangeHandlers(backend, coordinator, groups, markers);
        var queries = new TxnQueryHandlers(coordinator);
        return List.of(
                new SimpleHandler<>(ApiKeys.ADD_PARTITIONS_TO_TXN, changes::addPartitions),
                new SimpleHandler<>(ApiKeys.ADD_OFFSETS_TO_TXN, changes::addOffsets),
                new SimpleHandler<>(ApiKeys.END_TXN, changes::end),
                new SimpleHandler<>(ApiKeys.WRITE_TXN_MARKERS, changes::writeMarkers),
                new SimpleHandler<>(ApiKeys.DESCRIBE_TRANSACTIONS, queries::describe),
                new SimpleHandler<>(ApiKeys.LIST_TRANSACTIONS, queries::list));
    }

    /** Replaces errors that clients from before KIP-588 (up to version 1) don't know. */
    static Errors forVersion(Errors error, short version) {
        return version < 2 && error == Errors.PRODUCER_FENCED ? Errors.INVALID_PRODUCER_EPOCH : error;
    }
}
