package io.takhin.daemon.kafka.net;

import io.takhin.daemon.memory.SizeEstimates;
import java.util.EnumSet;
import java.util.Set;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.MessageSizeAccumulator;
import org.apache.kafka.common.protocol.ObjectSerializationCache;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * The memory for responses. For those whose size depends on the cluster's state instead of the request, it is estimated
 * from earlier responses of the same API. Thread-safe.
 */
final class ResponseSizes {

    /**
     * The APIs whose response sizes are estimated. Lists only APIs that are answered immediately: a request that waits
     * for other requests must not hold memory that they need.
     */
    private static final Set<ApiKeys> ESTIMATED = EnumSet.of(
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_TRANSACTIONS,
            ApiKeys.DESCRIBE_PRODUCERS,
            ApiKeys.DESCRIBE_ACLS,
            ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS,
            ApiKeys.DESCRIBE_LOG_DIRS,
            ApiKeys.DESCRIBE_TOPIC_PARTITIONS);

    /** Clients repeat these requests after COORDINATOR_LOAD_IN_PROGRESS. */
    private static final Set<ApiKeys> REPEATED = EnumSet.of(
            ApiKeys.LIST_GROUPS,
            ApiKeys.DESCRIBE_GROUPS,
            ApiKeys.CONSUMER_GROUP_DESCRIBE,
            ApiKeys.STREAMS_GROUP_DESCRIBE,
            ApiKeys.SHARE_GROUP_DESCRIBE,
            ApiKeys.OFFSET_FETCH,
            ApiKeys.LIST_TRANSACTIONS,
            ApiKeys.DESCRIBE_TRANSACTIONS);

    private final SizeEstimates<ApiKeys> estimates = new SizeEstimates<>(16 << 10, 3);

    /** Estimated memory for the next response, in bytes. */
    long next(ApiKeys api) {
        return estimates.next(api);
    }

    /** Records the size of a response that was built. */
    void built(ApiKeys api, short version, AbstractResponse response) {
        if (ESTIMATED.contains(api)) {
            estimates.built(api, bytes(response, version));
        }
    }

    /** Whether clients repeat a request that is answered with COORDINATOR_LOAD_IN_PROGRESS. */
    static boolean isRepeated(ApiKeys api) {
        return REPEATED.contains(api);
    }

    /** The memory for sending a response, in bytes. Records are sent from their files. */
    static long bytes(AbstractResponse response, short version) {
        var size = new MessageSizeAccumulator();
        response.data().addSize(size, new ObjectSerializationCache(), version);
        return size.sizeExcludingZeroCopy();
    }
}
