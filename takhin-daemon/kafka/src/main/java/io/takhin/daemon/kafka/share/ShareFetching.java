package io.takhin.daemon.kafka.share;

import io.takhin.daemon.kafka.api.ApiHandler;
import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.kafka.coordinator.CoordinatorTimer;
import io.takhin.daemon.kafka.group.DeadLetterRequesters;
import io.takhin.daemon.kafka.group.EffectiveConfigs;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.RecordBatches;
import io.takhin.daemon.port.log.ClientAppends;
import io.takhin.daemon.port.log.TopicConfigRules;
import io.takhin.daemon.port.log.TransactionalAppends;
import io.takhin.daemon.port.security.AccessControl;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.function.Supplier;
import kafka.server.share.RecordLocks;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestContext;
import org.apache.kafka.common.requests.ShareAcknowledgeRequest;
import org.apache.kafka.common.requests.ShareFetchRequest;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.coordinator.group.modern.share.ShareGroupConfigProvider;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.util.FutureUtils;
import org.jspecify.annotations.Nullable;

/**
 * The handlers of ShareFetch and ShareAcknowledge. They pass each request to the share thread. That thread and
 * everything that it owns are created by the first request. Thread-safe.
 */
public final class ShareFetching implements AutoCloseable {

    private final Supplier<ShareNode> node;
    private final AccessControl access;
    private final LockMemory memory;
    private final ShareCounts counts = new ShareCounts();

    private volatile @Nullable Running running;

    /** Guarded by {@code this}. */
    private boolean closed;

    private record Running(ShareNode node, ShareRequests requests) {}

    /**
     * Creates the handlers.
     *
     * @param persister stores the state of the share partitions
     * @param access decides which topics a member may read
     */
    public ShareFetching(
            Backend backend,
            RecordBatches records,
            TopicConfigRules rules,
            Persister persister,
            EffectiveConfigs settings,
            AccessControl access,
            TransactionalAppends transactions,
            MemoryBudget budget) {
        long bytesMax = budget.grant(MemoryShare.SHARE_LOCKS, Long.MAX_VALUE);
        this.access = access;
        this.memory = new LockMemory(bytesMax);
        budget.show(MemoryShare.SHARE_LOCKS, () -> bytesMax, memory::usedBytes);
        this.node = () -> {
            var appends = new ClientAppends(backend, records, access, transactions);
            var deadLetters = new DeadLetterWriter(
                    backend, records, rules, appends, settings, new DeadLetterRequesters(access), counts);
            return new ShareNode(
                    backend, records, persister, settings, locks(settings), deadLetters, memory, counts, thread());
        };
    }

    private RecordLocks.Environment locks(EffectiveConfigs settings) {
        return new RecordLocks.Environment(
                settings.share(),
                new ShareGroupConfigProvider(settings),
                new CoordinatorTimer("takhin-share-lock-"),
                new LockMetrics(counts));
    }

    /** Creates the share thread. Its queue is bounded by the pending requests and writes. */
    private static ScheduledExecutorService thread() {
        var thread = new ScheduledThreadPoolExecutor(
                1, Thread.ofPlatform().daemon().name("takhin-share").factory());
        thread.setRemoveOnCancelPolicy(true);
        return thread;
    }

    /** What has happened to records on this node. */
    public ShareCounts counts() {
        return counts;
    }

    /** Why a session or a share partition was refused for lack of memory within the last seconds; empty if none was. */
    public Optional<String> refusal() {
        return memory.refusal(System.nanoTime());
    }

    /**
     * The handlers, for the registry.
     *
     * @param bytesMax maximum size of the records in a response; a single larger batch is still returned
     */
    public List<ApiHandler<?>> handlers(int bytesMax) {
        return List.of(new Handler(ApiKeys.SHARE_FETCH, bytesMax), new Handler(ApiKeys.SHARE_ACKNOWLEDGE, bytesMax));
    }

    private synchronized Running start(int bytesMax) {
        if (closed) {
            throw Errors.NOT_LEADER_OR_FOLLOWER.exception("the node is stopping");
        }
        var now = running;
        if (now == null) {
            var parts = node.get();
            now = new Running(parts, new ShareRequests(parts, access, bytesMax));
            running = now;
        }
        return now;
    }

    /** Stops the threads. Pending requests are not answered. */
    @Override
    public synchronized void close() {
        closed = true;
        var now = running;
        running = null;
        if (now != null) {
            now.node.thread().shutdownNow();
            now.node.deadLetters().close();
            Utils.closeQuietly(now.node.locks().timer(), "the timer of record locks");
        }
    }

    private final class Handler implements ApiHandler<AbstractRequest> {

        private final ApiKeys key;
        private final int bytesMax;

        Handler(ApiKeys key, int bytesMax) {
            this.key = key;
            this.bytesMax = bytesMax;
        }

        @Override
        public ApiKeys key() {
            return key;
        }

        /** The first request loads many classes. */
        @Override
        public boolean takesLong(AbstractRequest request) {
            return running == null;
        }

        @Override
        public CompletableFuture<Reply> handle(RequestContext context, AbstractRequest request) {
            var now = Objects.requireNonNullElseGet(running, () -> start(bytesMax));
            var reply = new CompletableFuture<Reply>();
            now.node.thread().execute(() -> answer(now, context, request, reply));
            return reply;
        }

        private void answer(
                Running now, RequestContext context, AbstractRequest request, CompletableFuture<Reply> reply) {
            CompletableFuture<? extends AbstractResponse> response;
            try {
                response = request instanceof ShareFetchRequest fetch
                        ? now.requests.fetch(context, fetch)
                        : now.requests.acknowledge(context, (ShareAcknowledgeRequest) request);
            } catch (RuntimeException e) {
                reply.completeExceptionally(e);
                return;
            }
            FutureUtils.chainFuture(response.thenApply(Reply::of), reply);
            var _ = reply.whenComplete((_, _) -> {
                if (reply.isCancelled()) {
                    response.cancel(false);
                    // The request may have opened its session after the connection was closed.
                    disconnected(context.connectionId());
                }
            });
        }

        @Override
        public void disconnected(String connectionId) {
            var now = running;
            if (now != null && key == ApiKeys.SHARE_FETCH) {
                now.node.thread().execute(() -> now.requests.disconnected(connectionId));
            }
        }
    }
}
