package io.takhin.raft.peer;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the periodic heartbeats of all Raft groups that this node leads (Raft §5.2), in one message for each peer. When
 * one heartbeat is due, the heartbeats that would be due soon are sent with it, so after the first round all are due at
 * the same time. No thread of a Raft group wakes up for them. Runs on the thread of the {@link PeerTimer}, and never
 * blocks that thread. Thread-safe.
 */
final class Heartbeats {

    private static final Logger LOG = LoggerFactory.getLogger(Heartbeats.class);

    /** Half of the shortest election timeout that any peer can have. */
    static final long INTERVAL_MS = RaftRpc.ELECTION_SHORTEST.toMillis() / 2;

    /** A heartbeat that is due within this time is sent with the others. */
    private static final long EARLY_MS = INTERVAL_MS / 2;

    /** The time until the next round if a sender has not sent what is due, as while its follower is unreachable. */
    private static final long RETRY_MS = INTERVAL_MS / 3;

    /** The replication of one Raft group to one follower. No method blocks. */
    interface Sender {

        /** The time until the next heartbeat is due, in ms. */
        long heartbeatDueMs();

        /** The heartbeat, which counts as sent; empty if the sender's own thread has to do something first. */
        Optional<Heartbeat> takeHeartbeat() throws IOException;
    }

    /**
     * A heartbeat to send.
     *
     * @param connection a connection that can take the heartbeat without blocking
     * @param onReply receives the follower's reply; not called after a failure
     */
    record Heartbeat(
            PeerConnection connection, AppendEntriesRequestProto request, Consumer<AppendEntriesReplyProto> onReply) {}

    private final PeerTimer timer;
    private final Set<Sender> senders = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean started = new AtomicBoolean();

    Heartbeats(PeerTimer timer) {
        this.timer = timer;
    }

    /** Sends heartbeats for a sender until it is removed. */
    void add(Sender sender) {
        senders.add(sender);
        start();
    }

    void remove(Sender sender) {
        senders.remove(sender);
    }

    private void start() {
        if (!senders.isEmpty() && started.compareAndSet(false, true)) {
            timer.after(0, this::run);
        }
    }

    private void run() {
        if (senders.isEmpty()) {
            started.set(false);
            start();
            return;
        }
        long waitMs = RETRY_MS;
        try {
            waitMs = sendDue();
        } finally {
            timer.after(waitMs, this::run);
        }
    }

    /** Returns the time until the next round, in ms. */
    private long sendDue() {
        var byPeer = new HashMap<PeerConnection, List<Heartbeat>>();
        long waitMs = INTERVAL_MS;
        for (var sender : senders) {
            if (sender.heartbeatDueMs() <= EARLY_MS) {
                take(sender)
                        .ifPresent(heartbeat -> byPeer.computeIfAbsent(heartbeat.connection, _ -> new ArrayList<>())
                                .add(heartbeat));
            }
            long dueMs = sender.heartbeatDueMs();
            waitMs = Math.min(waitMs, dueMs > 0 ? dueMs : RETRY_MS);
        }
        byPeer.forEach((connection, all) -> {
            for (int from = 0; from < all.size(); from += HeartbeatBatch.COUNT_MAX) {
                send(connection, all.subList(from, Math.min(all.size(), from + HeartbeatBatch.COUNT_MAX)));
            }
        });
        return waitMs;
    }

    private static Optional<Heartbeat> take(Sender sender) {
        try {
            return sender.takeHeartbeat();
        } catch (IOException | RuntimeException e) {
            // A sender can fail, for instance because its Raft group has just been closed. The other senders are not
            // affected.
            LOG.atDebug().addKeyValue("appender", sender).setCause(e).log("A heartbeat was not sent");
            return Optional.empty();
        }
    }

    private static void send(PeerConnection connection, List<Heartbeat> heartbeats) {
        var requests = new ArrayList<AppendEntriesRequestProto>(heartbeats.size());
        heartbeats.forEach(heartbeat -> requests.add(heartbeat.request));
        var _ = connection
                .call(PeerFrameType.HEARTBEATS, HeartbeatBatch.toBytes(requests))
                .thenAccept(answer -> answered(connection, heartbeats, answer));
    }

    private static void answered(PeerConnection connection, List<Heartbeat> heartbeats, byte[] answer) {
        try {
            var replies = HeartbeatBatch.read(answer, AppendEntriesReplyProto.parser());
            if (replies.size() != heartbeats.size()) {
                throw new PeerProtocolException(replies.size() + " replies to " + heartbeats.size() + " heartbeats");
            }
            for (int n = 0; n < replies.size(); n++) {
                if (replies.get(n).hasServerReply()) {
                    heartbeats.get(n).onReply.accept(replies.get(n));
                }
            }
        } catch (IOException e) {
            LOG.atDebug().setCause(e).log("The answer to heartbeats can't be parsed");
            connection.close();
        }
    }
}
