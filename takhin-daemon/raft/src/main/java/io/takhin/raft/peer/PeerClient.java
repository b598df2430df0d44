package io.takhin.raft.peer;

import io.takhin.raft.RaftMember;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftClientReplyProto;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends requests to single nodes, each once. Unlike Ratis's client it neither chooses the node nor retries, and reports
 * each outcome as precisely as possible. The messages of one node to another keep their order. Thread-safe; connecting
 * blocks the caller for up to two seconds.
 */
public final class PeerClient implements PeerMessenger {

    private static final Logger LOG = LoggerFactory.getLogger(PeerClient.class);
    private static final long TIMEOUT_MS = 5_000;

    private final PeerTimer watch;

    private final ConcurrentMap<RaftMember, SharedPeerConnection> slots = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** A client for the peers that a gate admits. */
    public PeerClient(PeerGate gate) {
        this.watch = new PeerTimer("takhin-peer-client-watch", gate);
        watch.removeAbandoned(slots);
    }

    @Override
    public PeerIdentity identify(RaftMember peer, Duration timeout) throws IOException {
        return identify(PeerConnection.open(peer, "identify", watch), peer, timeout);
    }

    @Override
    public void watchRoute(RaftMember peer, Supplier<List<RaftMember>> relays) {
        long sinceNanos = System.nanoTime();
        watch.gate()
                .routes()
                .map(routes -> routes.to(peer.id()))
                .ifPresent(route -> watch.after(PeerRoutes.ANSWER_TIMEOUT.toMillis(), () -> {
                    if (!route.confirmDirect(sinceNanos)) {
                        Thread.ofVirtual()
                                .name("takhin-peer-route")
                                .start(() -> route.check(
                                        sinceNanos, relays.get(), (relay, timeout) -> reaches(peer, relay, timeout)));
                    }
                }));
    }

    private boolean reaches(RaftMember peer, @Nullable RaftMember relay, Duration timeout) {
        try {
            var connection = PeerConnection.open(peer, relay, "probe", Math.toIntExact(timeout.toMillis()), watch);
            return identify(connection, peer, timeout).nodeId() == peer.id();
        } catch (IOException e) {
            LOG.atDebug()
                    .addKeyValue("node", peer.id())
                    .addKeyValue("relay", relay)
                    .setCause(e)
                    .log("A route does not work");
            return false;
        }
    }

    private static PeerIdentity identify(PeerConnection connection, RaftMember peer, Duration timeout)
            throws IOException {
        try (connection) {
            return connection.reached().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for " + peer.address());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new TimeoutIOException(peer.address() + " did not complete the handshake within " + timeout, e);
        }
    }

    @Override
    public CompletableFuture<byte[]> send(RaftMember peer, PeerMessage message) {
        try {
            var connection = connection(peer);
            return connection.within(Duration.ofMillis(TIMEOUT_MS), connection.call(message));
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /**
     * Makes a peer change the members of its group, or transfer leadership. Blocks up to the timeout of the request.
     *
     * @throws IOException if the peer refused or did not answer in time
     */
    public void administer(RaftMember peer, RaftClientRequest request) throws IOException {
        var connection = connection(peer);
        var answer = switch (request) {
            case SetConfigurationRequest change ->
                connection.call(
                        PeerFrameType.CONFIGURATION,
                        ClientProtoUtils.toSetConfigurationRequestProto(change),
                        RaftClientReplyProto.parser());
            case TransferLeadershipRequest transfer ->
                connection.call(
                        PeerFrameType.TRANSFER,
                        ClientProtoUtils.toTransferLeadershipRequestProto(transfer),
                        RaftClientReplyProto.parser());
            default -> throw new IllegalArgumentException("not a request between peers: " + request);
        };
        var reply = await(peer, answer, TIMEOUT_MS + Math.max(0, request.getTimeoutMs()));
        if (!reply.isSuccess()) {
            throw reply.getException();
        }
    }

    private static RaftClientReply await(RaftMember peer, CompletableFuture<RaftClientReplyProto> answer, long waitMs)
            throws IOException {
        try {
            return ClientProtoUtils.toRaftClientReply(answer.get(waitMs, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for node " + peer.id());
        } catch (ExecutionException e) {
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw new TimeoutIOException("node " + peer.id() + " did not answer within " + waitMs + " ms", e);
        }
    }

    private PeerConnection connection(RaftMember peer) throws IOException {
        var slot = slots.computeIfAbsent(peer, one -> new SharedPeerConnection(one, "messages", watch));
        if (closed) {
            // The slot may have been added after close() closed the others.
            slot.close();
        }
        return slot.get();
    }

    @Override
    public void close() {
        closed = true;
        slots.values().forEach(SharedPeerConnection::close);
        watch.close();
    }
}
