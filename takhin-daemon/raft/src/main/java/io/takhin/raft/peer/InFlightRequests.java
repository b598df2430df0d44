package io.takhin.raft.peer;

import java.util.ArrayDeque;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.util.Timestamp;

/** Append requests that a follower has not answered yet, in the order they were sent. Thread-safe. */
final class InFlightRequests {

    /**
     * A request; {@code firstIndex} is negative for a heartbeat, and {@code matchIndex} is what the follower had
     * acknowledged before.
     */
    record Sent(long call, long firstIndex, long matchIndex, Timestamp time) {

        boolean isOlderThan(long nanos) {
            return time.elapsedTime().toLong(TimeUnit.NANOSECONDS) > nanos;
        }
    }

    /**
     * The reason to send again.
     *
     * @param firstIndex the first unanswered entry
     * @param nextIndex the index that the follower requests, if any
     * @param lostEntries whether it requests entries that it had acknowledged
     */
    record Failure(long firstIndex, Optional<Long> nextIndex, boolean lostEntries) {}

    private final ArrayDeque<Sent> sent = new ArrayDeque<>();
    private Optional<Failure> failure = Optional.empty();

    synchronized void add(Sent request) {
        sent.add(request);
    }

    synchronized void remove(Sent request) {
        // Replies mostly arrive in order.
        var oldest = sent.peek();
        if (oldest != null && oldest.call() == request.call()) {
            sent.remove();
        } else {
            sent.remove(request);
        }
    }

    synchronized int size() {
        return sent.size();
    }

    synchronized boolean isEmpty() {
        return sent.isEmpty();
    }

    synchronized Optional<Sent> oldest() {
        return Optional.ofNullable(sent.peek());
    }

    /**
     * Records a failed request. Ignored for a request that is no longer tracked, and for a heartbeat while entries are
     * in flight.
     */
    synchronized void failed(Sent request, Optional<Long> nextIndex) {
        boolean counts = request.firstIndex() < 0 ? sent.isEmpty() && nextIndex.isPresent() : sent.contains(request);
        if (counts && failure.isEmpty()) {
            var oldest = sent.isEmpty() ? request : sent.peek();
            failure = Optional.of(new Failure(
                    oldest.firstIndex(),
                    nextIndex,
                    nextIndex.filter(next -> next <= request.matchIndex()).isPresent()));
        }
    }

    /** The first failure since the last {@link #clear}. */
    synchronized Optional<Failure> failure() {
        return failure;
    }

    /** Forgets all requests; they will be sent again. */
    synchronized void clear() {
        sent.clear();
        failure = Optional.empty();
    }
}
