package io.takhin.raft.apply;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;

/** Lets callers wait until this replica has applied an entry. Thread-safe. */
public final class AppliedIndex {

    private final ConcurrentSkipListMap<Long, CompletableFuture<Void>> waiting = new ConcurrentSkipListMap<>();
    private volatile long applied = -1;

    /** Completes when the entry has been applied; the caller sets a timeout. */
    public CompletableFuture<Void> reached(long index) {
        if (applied >= index) {
            return CompletableFuture.completedFuture(null);
        }
        var future = waiting.computeIfAbsent(index, _ -> new CompletableFuture<>());
        if (applied >= index) {
            future.complete(null);
        }
        return future.copy();
    }

    /**
     * Completes all present and later waits, because the replica was removed. Requests for its Raft group go to other
     * nodes from then on.
     */
    public void abandon() {
        advance(Long.MAX_VALUE);
    }

    /** Completes all waits for entries up to this one. Called only by the thread that applies entries. */
    void advance(long index) {
        applied = Math.max(applied, index);
        for (Map.Entry<Long, CompletableFuture<Void>> first;
                (first = waiting.firstEntry()) != null && first.getKey() <= index; ) {
            waiting.remove(first.getKey());
            first.getValue().complete(null);
        }
    }
}
