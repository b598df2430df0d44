package io.takhin.daemon.kafka.fetch;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchMetadata;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that a consumer reads, remembered so that requests and responses contain only changes (KIP-227).
 * Thread-safe.
 *
 * <p>Partitions that returned records move to the end, so that all get their turn.
 */
final class FetchSession {

    private static final class Cached {
        private FetchPosition position;
        private long highWatermark;
        private long startOffset;

        private Cached(FetchPosition position) {
            this.position = position;
            this.highWatermark = -1;
            this.startOffset = -1;
        }

        /** Remembers the offsets sent to the client. Returns whether the partition must be included in the response. */
        private boolean update(FetchedPartition fetched) {
            boolean changed = fetched.failed()
                    || fetched.redirected()
                    || fetched.sizeBytes() > 0
                    || highWatermark != fetched.data().highWatermark()
                    || startOffset != fetched.data().logStartOffset();
            // After an error, always include the next successful result.
            highWatermark = fetched.failed() ? -1 : fetched.data().highWatermark();
            startOffset = fetched.data().logStartOffset();
            return changed;
        }
    }

    private final int id;
    private final boolean usesIds;
    /** Guarded by {@code this}, like all mutable fields. */
    private final Map<FetchKey, Cached> partitions = new LinkedHashMap<>();

    private int epoch = FetchMetadata.nextEpoch(FetchMetadata.INITIAL_EPOCH);

    private @Nullable CompletableFuture<List<FetchedPartition>> poll;
    private boolean ended;

    FetchSession(int id, boolean usesIds, Collection<RequestedPartition> requested) {
        this.id = id;
        this.usesIds = usesIds;
        requested.forEach(partition -> partitions.put(partition.key(), new Cached(partition.position())));
    }

    int id() {
        return id;
    }

    synchronized int size() {
        return partitions.size();
    }

    /** Registers a poll and ends the previous one, because the memory of a session accounts for only one. */
    synchronized void registerPoll(CompletableFuture<List<FetchedPartition>> next) {
        endPoll();
        poll = next;
        if (ended) {
            endPoll();
        }
        var _ = next.whenComplete((_, _) -> forget(next));
    }

    /** Ends the session and its poll. */
    synchronized void end() {
        ended = true;
        endPoll();
    }

    private void endPoll() {
        if (poll != null) {
            // Complete the poll on another thread, because its completion also builds the response.
            poll.completeAsync(List::of);
        }
    }

    @SuppressWarnings("ReferenceEquality") // Identity matters: is it still the same poll?
    private synchronized void forget(CompletableFuture<List<FetchedPartition>> completed) {
        if (poll == completed) {
            poll = null;
        }
    }

    /** Checks that a request has the expected epoch, and advances the session's epoch. */
    synchronized Errors advance(int requestEpoch, boolean requestUsesIds) {
        if (requestEpoch != epoch) {
            return Errors.INVALID_FETCH_SESSION_EPOCH;
        }
        if (requestUsesIds != usesIds) {
            return Errors.FETCH_SESSION_TOPIC_ID_ERROR;
        }
        epoch = FetchMetadata.nextEpoch(epoch);
        return Errors.NONE;
    }

    /** Applies the changes in a request. Returns all partitions to read, in order. */
    synchronized List<RequestedPartition> update(
            Collection<RequestedPartition> changed, Collection<FetchKey> forgotten) {
        for (var partition : changed) {
            var known = partitions.get(partition.key());
            if (known == null) {
                partitions.put(partition.key(), new Cached(partition.position()));
            } else {
                known.position = partition.position();
            }
        }
        forgotten.forEach(partitions::remove);
        return partitions.entrySet().stream()
                .map(entry -> new RequestedPartition(entry.getKey(), entry.getValue().position))
                .toList();
    }

    /** Updates the session with the results of a read. Returns the partitions to include in the response. */
    synchronized List<FetchedPartition> selectChanged(List<FetchedPartition> fetched) {
        var changed = new ArrayList<FetchedPartition>();
        for (var each : fetched) {
            var cached = partitions.get(each.key());
            if (cached != null && cached.update(each)) {
                changed.add(each);
                if (each.sizeBytes() > 0) {
                    partitions.remove(each.key());
                    partitions.put(each.key(), cached);
                }
            }
        }
        return changed;
    }
}
