package io.takhin.daemon.kafka.group;

import io.takhin.common.config.Limit;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.JoinGroupRequest;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Limits the metadata of members that join classic consumer groups. The coordinator keeps it on the heap while it waits
 * for other members, for as long as a member's rebalance timeout, and sends all of it to the group's leader.
 * Thread-safe.
 */
final class LimitedJoins
        implements BiFunction<RequestContext, JoinGroupRequest, CompletableFuture<? extends AbstractResponse>> {

    /** A larger member can't be stored: the record of a group has the metadata of all its members. */
    @Limit(of = "Metadata of a member of a consumer group", value = "refused with INVALID_REQUEST")
    static final int METADATA_BYTES_MAX = 1 << 20;

    /** The maximum number of protocols of a member. Clients send one protocol for each assignor. */
    @Limit(of = "Protocols of a member of a consumer group", value = "refused with INVALID_REQUEST")
    static final int PROTOCOLS_MAX = 100;

    /** Members with less metadata are never refused. */
    private static final int SMALL_BYTES = 64 << 10;

    private final BiFunction<RequestContext, JoinGroupRequest, CompletableFuture<? extends AbstractResponse>>
            coordinator;
    private final long pendingBytesMax;
    private final AtomicLong pendingBytes = new AtomicLong();

    /**
     * Limits the requests to a coordinator.
     *
     * @param pendingBytesMax maximum size of the metadata in all pending requests; further large members are refused
     *     with COORDINATOR_NOT_AVAILABLE, after which clients try again
     */
    LimitedJoins(
            BiFunction<RequestContext, JoinGroupRequest, CompletableFuture<? extends AbstractResponse>> coordinator,
            long pendingBytesMax) {
        this.coordinator = coordinator;
        this.pendingBytesMax = pendingBytesMax;
    }

    @Override
    public CompletableFuture<? extends AbstractResponse> apply(RequestContext context, JoinGroupRequest request) {
        if (request.data().protocols().size() > PROTOCOLS_MAX) {
            return refuse(request, Errors.INVALID_REQUEST);
        }
        long bytes = 0;
        for (var protocol : request.data().protocols()) {
            if (protocol.metadata().length > METADATA_BYTES_MAX) {
                return refuse(request, Errors.INVALID_REQUEST);
            }
            bytes += protocol.metadata().length;
        }
        if (bytes > SMALL_BYTES && pendingBytes.get() + bytes > pendingBytesMax) {
            return refuse(request, Errors.COORDINATOR_NOT_AVAILABLE);
        }
        long added = bytes;
        var answer = coordinator.apply(context, request);
        pendingBytes.addAndGet(added);
        var _ = answer.whenComplete((_, _) -> pendingBytes.addAndGet(-added));
        // Return a copy, because the future is cancelled when the client disconnects, while the coordinator still holds
        // the member.
        return answer.copy();
    }

    private static CompletableFuture<AbstractResponse> refuse(JoinGroupRequest request, Errors error) {
        return CompletableFuture.completedFuture(request.getErrorResponse(0, error.exception()));
    }
}
