package io.takhin.raft.peer;

import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A shared connection to a peer, reopened after a failure. Thread-safe. */
final class SharedPeerConnection implements AutoCloseable {

    /**
     * A broken connection counts as abandoned after this time without an attempt to open it. That is far longer than
     * the interval at which an unreachable member is retried.
     */
    private static final long ABANDONED_NANOS = TimeUnit.SECONDS.toNanos(20);

    private final RaftMember peer;
    private final String use;
    private final PeerTimer watch;
    private final ReentrantLock connecting = new ReentrantLock();
    private volatile @Nullable PeerConnection connection;
    private @Nullable IOException failure;
    private long failedNanos;
    private long attemptNanos = System.nanoTime();
    private boolean closed;

    SharedPeerConnection(RaftMember peer, String use, PeerTimer watch) {
        this.peer = peer;
        this.use = use;
        this.watch = watch;
    }

    RaftMember peer() {
        return peer;
    }

    /** Returns the connection; callers block while one is being opened. */
    PeerConnection get() throws IOException {
        var had = connection;
        return had != null && had.isOpen() ? had : connect();
    }

    /** The connection if it is open. Does not block. */
    Optional<PeerConnection> ifOpen() {
        var had = connection;
        return had != null && had.isOpen() ? Optional.of(had) : Optional.empty();
    }

    private PeerConnection connect() throws IOException {
        try {
            // A leader that steps down interrupts its appenders, and waits for them before it votes.
            connecting.lockInterruptibly();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a connection to node " + peer.id());
        }
        try {
            var had = connection;
            if (had != null && had.isOpen()) {
                return had;
            }
            if (closed) {
                throw new IOException("the connection was closed");
            }
            if (failure != null && System.nanoTime() - failedNanos < PeerMessenger.RECONNECT_BACKOFF.toNanos()) {
                throw new IOException(failure.getMessage(), failure);
            }
            attemptNanos = System.nanoTime();
            try {
                var opened = PeerConnection.open(peer, use, watch);
                connection = opened;
                failure = null;
                return opened;
            } catch (IOException e) {
                failure = e;
                failedNanos = System.nanoTime();
                throw e;
            }
        } finally {
            connecting.unlock();
        }
    }

    /** Closes this connection if it is broken and nobody has tried to open it for a while. Does not block. */
    boolean closeIfAbandoned() {
        if (!connecting.tryLock()) {
            return false;
        }
        try {
            var had = connection;
            closed |= System.nanoTime() - attemptNanos > ABANDONED_NANOS
                    && (had == null || (!had.isOpen() && had.silentNanos() > ABANDONED_NANOS));
            return closed;
        } finally {
            connecting.unlock();
        }
    }

    @Override
    public void close() {
        connecting.lock();
        try {
            closed = true;
            var had = connection;
            if (had != null) {
                had.close();
            }
        } finally {
            connecting.unlock();
        }
    }
}
