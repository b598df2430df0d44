package io.takhin.daemon.kafka.fetch;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.KafkaSettings;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.Futures;
import io.takhin.daemon.port.Partitions;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.Isolation;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.apache.kafka.common.requests.FetchRequest;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.RequestContext;

/**
 * Fetch: reads records and waits until enough are available. Supports fetch sessions, in which requests and responses
 * contain only changes (KIP-227). Only consumers fetch, from the leader or from a follower in their rack (KIP-392):
 * replicas get their records by Raft.
 */
public final class FetchHandler implements ApiHandler<FetchRequest>, AutoCloseable {

    private static final short IDS_SINCE_VERSION = 13;

    /** Earlier versions have no rack, and their clients read only from leaders. */
    private static final short FOLLOWERS_SINCE_VERSION = 11;

    private static final long WAIT_MS_MAX = TimeUnit.MINUTES.toMillis(5);

    /**
     * Fetches of more partitions hold memory that other requests may need, so their wait is capped at the clients'
     * default.
     */
    private static final int LONG_WAIT_PARTITIONS_MAX = 1000;

    private static final long SHORT_WAIT_MS_MAX = 500;
    private static final int THREADS = 2;

    private final Partitions backend;
    private final RecordBatches records;
    private final int bytesMax;
    private final FetchSessions sessions;
    private final FetchResponseBuilder responses;
    /** The queue is bounded by the number of pending requests: each has at most one timer and one read. */
    private final ScheduledThreadPoolExecutor executor;

    /** Creates the handler and its threads. */
    public FetchHandler(Partitions backend, RecordBatches records, KafkaSettings settings) {
        this.backend = backend;
        this.records = records;
        this.bytesMax = settings.maxFetchBytes();
        this.sessions =
                new FetchSessions(settings.maxFetchSessions(), MemoryBudget.largest(MemoryShare.FETCH_SESSIONS));
        this.responses = new FetchResponseBuilder(backend);
        this.executor = new ScheduledThreadPoolExecutor(
                THREADS, Thread.ofPlatform().name("takhin-kafka-fetch-", 0).factory());
        this.executor.setRemoveOnCancelPolicy(true);
    }

    @Override
    public ApiKeys key() {
        return ApiKeys.FETCH;
    }

    @Override
    public CompletableFuture<Reply> handle(RequestContext context, FetchRequest request) {
        if (request.isFromFollower()) {
            throw new ClusterAuthorizationException("brokers can't fetch: records are replicated by Raft");
        }
        boolean usesIds = request.version() >= IDS_SINCE_VERSION;
        var requested = RequestedPartitions.requested(request.data());
        var replicas = replicas(context, request);
        var metadata = request.metadata();
        if (metadata.isFull()) {
            sessions.end(metadata.sessionId());
            boolean open = metadata.epoch() == FetchMetadata.INITIAL_EPOCH;
            return Futures.mapCancellable(poll(request, replicas, requested), fetched -> {
                int id = open ? open(usesIds, requested, fetched) : FetchMetadata.INVALID_SESSION_ID;
                return responses.of(context, id, fetched);
            });
        }
        var session = sessions.use(metadata.sessionId());
        if (session.isEmpty()) {
            return refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        if (!sessions.admits(requested.size())) {
            // The client continues without a session.
            sessions.end(metadata.sessionId());
            return refused(Errors.FETCH_SESSION_ID_NOT_FOUND);
        }
        var problem = session.get().advance(metadata.epoch(), usesIds);
        if (problem != Errors.NONE) {
            return refused(problem);
        }
        var all = session.get().update(requested, RequestedPartitions.forgotten(request.data()));
        var poll = poll(request, replicas, all);
        if (all.isEmpty()) {
            sessions.end(metadata.sessionId());
            return Futures.mapCancellable(
                    poll, fetched -> responses.of(context, FetchMetadata.INVALID_SESSION_ID, fetched));
        }
        session.get().registerPoll(poll);
        return Futures.mapCancellable(
                poll,
                fetched -> responses.of(
                        context, metadata.sessionId(), session.get().selectChanged(fetched)));
    }

    /** Opens a session after its first read. Returns the invalid session id if the limit on sessions is reached. */
    private int open(boolean usesIds, List<RequestedPartition> requested, List<FetchedPartition> fetched) {
        var opened = sessions.open(usesIds, requested);
        opened.ifPresent(session -> session.selectChanged(fetched));
        return opened.map(FetchSession::id).orElse(FetchMetadata.INVALID_SESSION_ID);
    }

    /** Starts to read partitions. With a fetch session, they include partitions that the request does not name. */
    private CompletableFuture<List<FetchedPartition>> poll(
            FetchRequest request, ReplicaChoice replicas, List<RequestedPartition> partitions) {
        return new FetchSource(backend, records, replicas, partitions, limits(request, partitions.size()))
                .poll(executor);
    }

    private ReplicaChoice replicas(RequestContext context, FetchRequest request) {
        if (request.version() < FOLLOWERS_SINCE_VERSION) {
            return ReplicaChoice.leader(backend);
        }
        return ReplicaChoice.closest(backend, request.data().rackId(), context.listenerName);
    }

    private static CompletableFuture<Reply> refused(Errors error) {
        return Reply.now(FetchResponse.of(new FetchResponseData().setErrorCode(error.code())));
    }

    private FetchLimits limits(FetchRequest request, int partitions) {
        int maxBytes = Math.clamp(request.maxBytes(), 1, bytesMax);
        return new FetchLimits(
                Math.min(request.minBytes(), maxBytes),
                maxBytes,
                Math.min(request.maxWait(), partitions > LONG_WAIT_PARTITIONS_MAX ? SHORT_WAIT_MS_MAX : WAIT_MS_MAX),
                isolation(request.data().isolationLevel()));
    }

    private static Isolation isolation(byte id) {
        return switch (id) {
            case 0 -> Isolation.READ_UNCOMMITTED;
            case 1 -> Isolation.READ_COMMITTED;
            default -> throw new InvalidRequestException("unknown isolation level " + id);
        };
    }

    /** Stops the threads. Pending requests are not answered. */
    @Override
    public void close() {
        executor.shutdownNow();
    }
}
