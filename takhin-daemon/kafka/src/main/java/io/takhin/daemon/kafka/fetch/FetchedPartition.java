package io.takhin.daemon.kafka.fetch;

import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;

/**
 * The result for one partition of a Fetch.
 *
 * @param data its part of the response
 * @param behind whether this replica lags behind the requested offset, which the client knows from another replica
 * @param isOlderSegment whether the records are not in the last segment, so that waiting would add none
 */
record FetchedPartition(FetchKey key, PartitionData data, boolean behind, boolean isOlderSegment) {

    FetchedPartition(FetchKey key, PartitionData data) {
        this(key, data, false, false);
    }

    static FetchedPartition refused(FetchKey key, Errors error) {
        return new FetchedPartition(key, FetchResponse.partitionResponse(key.partition(), expected(error)));
    }

    /**
     * Converts an error to one that consumers expect. Kafka's consumer throws on any error that a Kafka broker would
     * not return for a fetch. For temporary errors, such as that of a node that is stopping, it must look for another
     * node instead.
     */
    private static Errors expected(Errors error) {
        return switch (error) {
            case REQUEST_TIMED_OUT, LEADER_NOT_AVAILABLE -> Errors.NOT_LEADER_OR_FOLLOWER;
            default -> error;
        };
    }

    int sizeBytes() {
        return FetchResponse.recordsSize(data);
    }

    /** The result at the end of the client's waiting time: an error if this replica still lags behind the offset. */
    FetchedPartition atDeadline() {
        return behind ? refused(key, Errors.OFFSET_NOT_AVAILABLE) : this;
    }

    /** Whether the client is redirected to another replica. */
    boolean redirected() {
        return FetchResponse.isPreferredReplica(data);
    }

    boolean failed() {
        return data.errorCode() != Errors.NONE.code();
    }
}
