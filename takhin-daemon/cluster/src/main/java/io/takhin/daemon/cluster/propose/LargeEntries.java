package io.takhin.daemon.cluster.propose;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.raft.apply.EntryParts;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Submits entries that are too large for the Raft log in {@link EntryParts parts}, one entry at a time. Each part is
 * submitted when the one before is applied, so that other entries wait for one part at most. Thread-safe.
 */
public final class LargeEntries {
    private final Submitter submitter;
    private final ReentrantLock turn = new ReentrantLock(true);

    /** Submits the parts to this node's replica. */
    public LargeEntries(Submitter submitter) {
        this.submitter = submitter;
    }

    /**
     * Submits the entry that consists of these buffers, which must not change until the future completes. The outcome
     * is unknown only if the outcome of the last part is unknown.
     */
    public CompletableFuture<Outcome<byte[]>> submit(List<ByteBuffer> entry) {
        return CompletableFuture.supplyAsync(
                () -> {
                    // The wait is bounded: each part has a timeout, and the callers' memory limits the number of
                    // entries.
                    turn.lock();
                    try {
                        var outcome = send(EntryParts.split(entry), submitter);
                        if (!(outcome instanceof Outcome.Done<byte[]>)) {
                            // Cancel the incomplete entry, because replicas write no snapshot while one is pending.
                            // After a change of leader the cancellation is not needed.
                            var _ = submitter.submit(EntryParts.cancellation());
                        }
                        return outcome;
                    } finally {
                        turn.unlock();
                    }
                },
                Thread.ofVirtual().name("takhin-large-entry")::start);
    }

    /** Sends parts one after the other, and returns the outcome of the whole entry. Blocks. */
    static Outcome<byte[]> send(Iterator<ByteBuffer> parts, Submitter target) {
        while (true) {
            var outcome = target.submit(parts.next()).join();
            boolean isLast = !parts.hasNext();
            if (outcome instanceof Outcome.Done<byte[]>(var reply)) {
                if (isLast) {
                    return reply.length > 0 ? outcome : notSubmitted("the leader changed between its parts");
                }
            } else {
                return outcome instanceof Outcome.Unknown<byte[]>(var message) && !isLast
                        ? notSubmitted(message)
                        : outcome;
            }
        }
    }

    private static Outcome<byte[]> notSubmitted(String reason) {
        return Outcome.reject(Rejection.Reason.NOT_READY, "a large entry was not completed: " + reason);
    }
}
