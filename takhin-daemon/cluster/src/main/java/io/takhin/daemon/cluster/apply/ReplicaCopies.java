package io.takhin.daemon.cluster.apply;

import io.takhin.common.net.BandwidthLimit;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.port.log.NoRoomForCopyException;
import io.takhin.raft.apply.RaftGroupMachine;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongPredicate;

/**
 * The copies of one data group's records from other nodes: limits their bandwidth, counts them, and ends them before
 * the node removes its replica. Thread-safe.
 */
public final class ReplicaCopies {

    static final String ENDED = "this node removes its replica";

    private final BandwidthLimit limit;
    private final LongPredicate hasRoom;
    private final AtomicInteger running = new AtomicInteger();
    private final LongAdder bytes = new LongAdder();
    private volatile boolean ended;

    ReplicaCopies(BandwidthLimit limit, LongPredicate hasRoom) {
        this.hasRoom = hasRoom;
        this.limit = limit;
    }

    /** Work that copies records. */
    interface Work<E extends Exception> {
        void run() throws E;
    }

    /** Runs work that copies, unless {@link #end} was called; returns whether it did. */
    <E extends Exception> boolean run(Work<E> work) throws E {
        running.incrementAndGet();
        try {
            if (ended) {
                return false;
            }
            work.run();
            return true;
        } finally {
            running.decrementAndGet();
        }
    }

    /**
     * Wraps a peer so that the bytes of its replies are counted and throttled. Its requests may throw
     * {@link NoRoomForCopyException}.
     */
    RaftGroupMachine.Source from(RaftGroupMachine.Source peer) {
        return RaftGroupMachine.Source.asynchronous(query -> {
            var reply = ended ? null : peer.start(query);
            return () -> {
                if (reply == null || ended) {
                    throw new IOException(ENDED);
                }
                return counted(reply.await());
            };
        });
    }

    private byte[] counted(byte[] answer) throws IOException {
        // Shorter replies have no records.
        if (answer.length >= BatchFormat.RECORDS) {
            requireRoom(answer.length);
        }
        bytes.add(answer.length);
        try {
            limit.await(answer.length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted", e);
        }
        return answer;
    }

    /** Throws {@link NoRoomForCopyException} unless the reserve of free space remains after this many bytes. */
    void requireRoom(long bytes) {
        if (!hasRoom.test(bytes)) {
            throw new NoRoomForCopyException();
        }
    }

    /** The bytes received since the replica was opened. */
    public long bytes() {
        return bytes.sum();
    }

    /** Makes present and later copies fail; returns whether none is running any more. */
    public boolean end() {
        ended = true;
        return running.get() == 0;
    }

    /** Whether {@link #end} was called. */
    public boolean hasEnded() {
        return ended;
    }
}
