package io.takhin.raft.peer;

import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.server.leader.FollowerInfo;
import org.jspecify.annotations.Nullable;

/**
 * An appender's connection to its follower. Opened on demand, and reopened after a failure or a silent follower. Only
 * the sending thread uses it; any thread may close it, and the next request opens another.
 */
final class AppenderConnection implements AutoCloseable {

    /** A follower that neither reads nor answers for this long is disconnected, and retried on a new connection. */
    static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final PeerServer rpc;
    private final FollowerInfo follower;
    private volatile @Nullable PeerConnection connection;

    AppenderConnection(PeerServer rpc, FollowerInfo follower) {
        this.rpc = rpc;
        this.follower = follower;
    }

    /** Whether a request of this size can be sent without opening a connection or waiting for the follower. */
    boolean hasRoomFor(int bytes) throws IOException {
        var had = connection;
        return had != null && !isSilent(had) && had.hasRoomFor(bytes);
    }

    PeerConnection get() throws IOException {
        var had = connection;
        if (had != null && had.isOpen() && !isSilent(had)) {
            return had;
        }
        close();
        var opened = rpc.open(follower.getId());
        connection = opened;
        return opened;
    }

    private boolean isSilent(PeerConnection had) {
        long silent = follower.getLastRpcResponseTime().elapsedTime().toLong(TimeUnit.NANOSECONDS);
        return silent > SILENT_NANOS && had.ageNanos() > SILENT_NANOS;
    }

    /** Closes the connection; requests in flight fail. */
    @Override
    public void close() {
        var had = connection;
        if (had != null) {
            had.close();
        }
    }
}
