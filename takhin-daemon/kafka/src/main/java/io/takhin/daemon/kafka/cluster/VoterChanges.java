package io.takhin.daemon.kafka.cluster;

import io.takhin.common.admin.member.NodeAdd;
import io.takhin.common.admin.member.NodeRemove;
import io.takhin.common.config.HostPort;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterAdmin;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.AddRaftVoterResponseData;
import org.apache.kafka.common.message.RemoveRaftVoterResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AddRaftVoterRequest;
import org.apache.kafka.common.requests.AddRaftVoterResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.RemoveRaftVoterRequest;
import org.apache.kafka.common.requests.RemoveRaftVoterResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.jspecify.annotations.Nullable;

/**
 * Executes changes of voters that arrive by Kafka's protocol (KIP-853), like {@code takhin add-voter} and
 * {@code remove-server}. Changes block, so they run one at a time with a short queue. Thread-safe.
 */
public final class VoterChanges implements AutoCloseable {

    private static final int QUEUED_MAX = 16;
    private static final long TIMEOUT_MS_MAX = 600_000;
    /** RemoveRaftVoter has no timeout. */
    private static final int REMOVE_TIMEOUT_MS = 30_000;

    private final Backend backend;
    private final ThreadPoolExecutor thread = new ThreadPoolExecutor(
            1,
            1,
            10,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(QUEUED_MAX),
            Thread.ofPlatform().daemon().name("takhin-kafka-voters").factory());

    /** Creates the handlers. */
    public VoterChanges(Backend backend) {
        this.backend = backend;
        thread.allowCoreThreadTimeOut(true);
    }

    /** AddRaftVoter: adds a node as a voter of all Raft groups. The request's only listener is its Raft address. */
    public CompletableFuture<Reply> add(RequestContext context, AddRaftVoterRequest request) {
        var data = request.data();
        CompletableFuture<ApiError> added;
        if (data.listeners().size() == 1) {
            var listener = data.listeners().iterator().next();
            var address = new HostPort(listener.host(), listener.port());
            var add = new NodeAdd.Request(String.valueOf(data.voterId()), address.toString(), false, false, false);
            added = run(
                    data.clusterId(),
                    data.voterDirectoryId(),
                    data.timeoutMs(),
                    (admin, timeout) -> admin.add(add, timeout));
        } else {
            added = done(new ApiError(
                    Errors.INVALID_REQUEST,
                    "specify exactly one listener, with the host and port of the node's Raft address"));
        }
        return added.thenApply(error -> Reply.of(new AddRaftVoterResponse(new AddRaftVoterResponseData()
                .setErrorCode(error.error().code())
                .setErrorMessage(error.message()))));
    }

    /** RemoveRaftVoter: removes a node, unless the remaining voters would have no quorum. */
    public CompletableFuture<Reply> remove(RequestContext context, RemoveRaftVoterRequest request) {
        var data = request.data();
        var remove = new NodeRemove.Request(String.valueOf(data.voterId()), null, false);
        return run(
                        data.clusterId(),
                        data.voterDirectoryId(),
                        REMOVE_TIMEOUT_MS,
                        (admin, timeout) -> admin.remove(remove, timeout))
                .thenApply(error -> Reply.of(new RemoveRaftVoterResponse(new RemoveRaftVoterResponseData()
                        .setErrorCode(error.error().code())
                        .setErrorMessage(error.message()))));
    }

    /**
     * Executes a change. Rejects it if the request is for another cluster or contains a directory id, which takhin's
     * nodes don't have.
     *
     * @param clusterId the expected cluster id, null for any
     */
    private CompletableFuture<ApiError> run(
            @Nullable String clusterId, Uuid directory, int timeoutMs, BiConsumer<ClusterAdmin, Duration> change) {
        var own = backend.cluster().clusterId();
        if (clusterId != null && !clusterId.equals(own)) {
            return done(new ApiError(Errors.INCONSISTENT_CLUSTER_ID, "this is cluster " + own + ", not " + clusterId));
        }
        if (!directory.equals(Uuid.ZERO_UUID)) {
            return done(new ApiError(Errors.INVALID_REQUEST, "directory ids are not supported: use " + Uuid.ZERO_UUID));
        }
        var timeout = Duration.ofMillis(Math.clamp(timeoutMs, 1, TIMEOUT_MS_MAX));
        try {
            return CompletableFuture.supplyAsync(() -> apply(change, timeout), thread);
        } catch (RejectedExecutionException e) {
            return done(new ApiError(Errors.REQUEST_TIMED_OUT, "too many queued changes of voters; try again"));
        }
    }

    private ApiError apply(BiConsumer<ClusterAdmin, Duration> change, Duration timeout) {
        try {
            change.accept(backend.admin(), timeout);
            return ApiError.NONE;
        } catch (TakhinException e) {
            return new ApiError(of(e), e.getMessage());
        }
    }

    private static Errors of(TakhinException e) {
        return switch (e.error().code()) {
            case NOT_FOUND -> Errors.VOTER_NOT_FOUND;
            case USAGE, REFUSED, CONDITION_FALSE, BAD_DATA, PARTIAL -> Errors.INVALID_REQUEST;
            // For instance a conflicting change in progress: the client should retry.
            case CONFLICT, UNREACHABLE, NO_LEADER, OVERLOADED, DEADLINE -> Errors.REQUEST_TIMED_OUT;
            case UNAUTHENTICATED, UNAUTHORIZED -> Errors.CLUSTER_AUTHORIZATION_FAILED;
            case STORAGE -> Errors.KAFKA_STORAGE_ERROR;
            case INTERNAL -> Errors.UNKNOWN_SERVER_ERROR;
        };
    }

    private static CompletableFuture<ApiError> done(ApiError error) {
        return CompletableFuture.completedFuture(error);
    }

    /** Rejects further changes. A change in progress continues in the cluster. */
    @Override
    public void close() {
        thread.shutdownNow();
    }
}
