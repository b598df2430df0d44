package io.takhin.raft.peer;

import io.takhin.common.net.BytePool;
import io.takhin.common.net.NativeBuffers;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Closes connections on which one side is stuck: a peer that is stopped or disconnected does not read, and writes to it
 * block. Also runs short delayed tasks. Has one thread; its methods are thread-safe.
 */
final class PeerTimer implements AutoCloseable {

    static final long NOT_WAITING = 0;

    private static final Logger LOG = LoggerFactory.getLogger(PeerTimer.class);

    private final Set<PeerChannel> channels = ConcurrentHashMap.newKeySet();
    private final List<ConcurrentMap<?, SharedPeerConnection>> shared = new CopyOnWriteArrayList<>();
    private final ScheduledExecutorService executor;
    private final FrameMemory memory;
    private final NativeBuffers sendBuffers = new NativeBuffers(PeerChannel.NATIVE_BYTES);
    private final PeerGate gate;

    PeerTimer(String name, PeerGate gate) {
        this.gate = gate;
        this.memory = new FrameMemory(new BytePool("peer-messages", gate.messageBytesMax()));
        this.executor = Executors.newSingleThreadScheduledExecutor(
                Thread.ofPlatform().daemon().name(name).factory());
        var _ = executor.scheduleWithFixedDelay(this::look, 1, 1, TimeUnit.SECONDS);
    }

    /** The current time, never {@link #NOT_WAITING}. */
    static long now() {
        return System.nanoTime() | 1;
    }

    /** The memory for messages received on these connections. */
    FrameMemory memory() {
        return memory;
    }

    /**
     * The buffers that let a large message be sent with one system call. Each further call would wake the receiver
     * again.
     */
    NativeBuffers sendBuffers() {
        return sendBuffers;
    }

    /** Decides which peers are admitted. */
    PeerGate gate() {
        return gate;
    }

    void add(PeerChannel channel) {
        channels.add(channel);
    }

    void remove(PeerChannel channel) {
        channels.remove(channel);
    }

    void notClosed(IOException e) {
        LOG.atDebug().setCause(e).log("A connection to a peer failed to close");
    }

    /** Runs a short task once after a delay; not after this is closed. */
    void after(long delayMs, Runnable task) {
        try {
            var _ = executor.schedule(task, delayMs, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            LOG.atDebug().log("The node is stopping");
        }
    }

    /** Removes the abandoned connections from a map from now on, so that former members leave no buffers behind. */
    void removeAbandoned(ConcurrentMap<?, SharedPeerConnection> connections) {
        shared.add(connections);
    }

    private void look() {
        shared.forEach(connections -> connections.values().removeIf(SharedPeerConnection::closeIfAbandoned));
        for (var channel : channels) {
            if (channel.isStalled()) {
                LOG.atInfo()
                        .addKeyValue("peer", channel)
                        .log("A connection to a peer was closed: the peer is too slow");
                channel.close();
            }
        }
    }

    @Override
    public void close() {
        executor.shutdownNow();
        channels.forEach(PeerChannel::close);
    }
}
