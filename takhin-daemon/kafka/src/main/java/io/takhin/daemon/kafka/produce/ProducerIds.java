package io.takhin.daemon.kafka.produce;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.port.Metadata;
import io.takhin.daemon.port.ProducerIdBlock;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/**
 * Allocates producer ids from blocks that the cluster assigns to this node (KIP-98). Thread-safe. Ids are never reused;
 * the unused ids of a block are lost when the node stops.
 */
public final class ProducerIds {

    /** Number of ids in a block, as in Kafka. */
    private static final int BLOCK_SIZE = 1000;

    private final Metadata backend;
    /**
     * The requests that wait for a producer id. Bounded by the number of requests in progress. Guarded by {@code this},
     * like all mutable fields.
     */
    private final Queue<CompletableFuture<Outcome<Long>>> waiting = new ArrayDeque<>();

    private long next;
    private long endExclusive;
    private boolean requesting;

    public ProducerIds(Metadata backend) {
        this.backend = backend;
    }

    /** Allocates a producer id. */
    public CompletableFuture<Outcome<Long>> next() {
        var answer = new CompletableFuture<Outcome<Long>>();
        synchronized (this) {
            if (next < endExclusive) {
                return CompletableFuture.completedFuture(Outcome.done(next++));
            }
            waiting.add(answer);
            if (requesting) {
                return answer;
            }
            requesting = true;
        }
        requestBlock();
        return answer;
    }

    private void requestBlock() {
        var _ = backend.allocateProducerIds(BLOCK_SIZE).whenComplete((outcome, failure) -> {
            if (failure == null) {
                handleBlock(outcome);
            } else {
                failWaiting(failure);
            }
        });
    }

    private void handleBlock(Outcome<ProducerIdBlock> outcome) {
        switch (outcome) {
            case Outcome.Done<ProducerIdBlock>(var block) -> handleBlock(block);
            case Outcome.Rejected<ProducerIdBlock>(var rejection) ->
                drain().forEach(each -> each.complete(new Outcome.Rejected<>(rejection)));
            case Outcome.Unknown<ProducerIdBlock>(var message) ->
                drain().forEach(each -> each.complete(new Outcome.Unknown<>(message)));
        }
    }

    private void handleBlock(ProducerIdBlock block) {
        record Grant(CompletableFuture<Outcome<Long>> answer, long id) {}
        var grants = new ArrayDeque<Grant>();
        boolean more;
        synchronized (this) {
            next = block.first();
            endExclusive = block.first() + block.count();
            while (next < endExclusive && !waiting.isEmpty()) {
                grants.add(new Grant(waiting.remove(), next++));
            }
            more = !waiting.isEmpty();
            requesting = more;
        }
        grants.forEach(grant -> grant.answer().complete(Outcome.done(grant.id())));
        if (more) {
            requestBlock();
        }
    }

    private void failWaiting(Throwable failure) {
        drain().forEach(each -> each.completeExceptionally(failure));
    }

    private synchronized Queue<CompletableFuture<Outcome<Long>>> drain() {
        requesting = false;
        var all = new ArrayDeque<>(waiting);
        waiting.clear();
        return all;
    }
}
