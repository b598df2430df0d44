package io.takhin.daemon.cluster.propose;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Keeps a delayed attempt of a forwarded command from entering the log after its retry. Such an attempt, held up by a
 * broken link, would undo the commands that were acknowledged in between. A forwarded command begins with a stamp:
 *
 * <pre>u8 0x7D | i64 term known to the sender | i64 random id of the sender | i64 epoch of the sender</pre>
 *
 * <p>A sender raises its epoch whenever it stops waiting for a reply. The leader refuses a stamp of another term, and a
 * stamp with a lower epoch than it has seen from that sender. Within a term, the retry therefore fences the earlier
 * attempts. Across terms, Raft does: no entry follows an entry of a later term (Raft §5.3). Thread-safe.
 */
public final class CommandOrder {

    private static final byte KIND = 0x7D;
    private static final int STAMP_BYTES = 1 + 3 * Long.BYTES;

    /**
     * Maximum number of senders whose epoch is remembered. It is far more than the number of processes that lose
     * replies while one attempt is delayed.
     */
    private static final int SENDERS_MAX = 256;

    /** The highest epoch of each sender that has lost a reply, least recently raised first. Guarded by {@code this}. */
    private final SequencedMap<Long, Long> epochs = new LinkedHashMap<>();

    /** Creates the receiver of a Raft group. */
    public CommandOrder() {}

    /** Stamps the commands that one process sends to one Raft group. Thread-safe. */
    public static final class Sender {

        private final long id = ThreadLocalRandom.current().nextLong();
        private final AtomicLong epoch = new AtomicLong();

        /** Creates a sender with a new id. */
        public Sender() {}

        /** The bytes that precede the next attempt. */
        public ByteBuffer stamp(long term) {
            return ByteBuffer.allocate(STAMP_BYTES)
                    .put(KIND)
                    .putLong(term)
                    .putLong(id)
                    .putLong(epoch.get())
                    .flip();
        }

        /** Must be called after an attempt has ended with an unknown outcome, and before its retry is stamped. */
        public void replyLost() {
            epoch.incrementAndGet();
        }
    }

    /** Whether a proposal begins with a stamp. */
    public static boolean isStamped(ByteBuffer proposal) {
        return proposal.remaining() >= STAMP_BYTES && proposal.get(proposal.position()) == KIND;
    }

    /**
     * Passes the command after a stamp to {@code proposer}, or refuses the command with a reason for which its sender
     * tries again.
     *
     * @param term the current term of this node's replica
     * @param proposer must append to the log before it returns
     */
    public synchronized CompletableFuture<Outcome<byte[]>> admit(ByteBuffer proposal, long term, Submitter proposer) {
        var in = proposal.slice().position(1);
        long stampedTerm = in.getLong();
        long sender = in.getLong();
        long epoch = in.getLong();
        long highest = epochs.getOrDefault(sender, 0L);
        if (stampedTerm != term) {
            return CompletableFuture.completedFuture(
                    Outcome.reject(Reason.NOT_LEADER, "the command was sent to the leader of another term"));
        }
        if (epoch < highest) {
            return CompletableFuture.completedFuture(
                    Outcome.reject(Reason.NOT_READY, "a later command of the same node has overtaken this one"));
        }
        if (epoch > highest) {
            epochs.putLast(sender, epoch);
            if (epochs.size() > SENDERS_MAX) {
                epochs.pollFirstEntry();
            }
        }
        return proposer.submit(in.slice());
    }
}
