package io.takhin.raft.peer;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RatisForms;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexReplyProto;
import org.apache.ratis.proto.RaftProtos.ReadIndexRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.thirdparty.com.google.protobuf.MessageLite;
import org.apache.ratis.thirdparty.com.google.protobuf.Parser;
import org.apache.ratis.util.TimeDuration;

/**
 * The transport between a Raft server and its peers. Elections and reads share one connection per peer, and heartbeats
 * another; each appender has its own, so that entries delay neither votes nor other groups. Thread-safe; requests block
 * the caller until the answer or the timeout in the settings.
 */
final class PeerServer implements RaftServerRpc, RaftServerAsynchronousProtocol {

    private final RpcType type;
    private final RaftServer server;
    private final PeerPort port;
    private final PeerTimer watch;
    private final TimeDuration timeout;
    private final ConcurrentMap<RaftPeerId, RaftMember> peers = new ConcurrentHashMap<>();
    private final ConcurrentMap<RaftPeerId, SharedPeerConnection> slots = new ConcurrentHashMap<>();
    private final ConcurrentMap<RaftPeerId, SharedPeerConnection> heartbeatConnections = new ConcurrentHashMap<>();
    private final Heartbeats heartbeats;

    PeerServer(RpcType type, RaftServer server, PeerPort port) {
        this.type = type;
        this.server = server;
        this.port = port;
        this.watch = port.watch();
        this.heartbeats = new Heartbeats(watch);
        watch.removeAbandoned(slots);
        watch.removeAbandoned(heartbeatConnections);
        this.timeout = RaftServerConfigKeys.Rpc.requestTimeout(server.getProperties());
    }

    @Override
    public RpcType getRpcType() {
        return type;
    }

    @Override
    public void start() {
        port.attach(server);
    }

    @Override
    public InetSocketAddress getInetSocketAddress() {
        return port.address();
    }

    @Override
    public void addRaftPeers(Collection<RaftPeer> more) {
        more.forEach(peer -> peers.put(peer.getId(), RatisForms.member(peer)));
    }

    @Override
    public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
        // A broken connection is replaced on next use.
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return call(PeerFrameType.VOTE, request, request.getServerRequest(), RequestVoteReplyProto.parser());
    }

    @Override
    public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
        return call(PeerFrameType.APPEND, request, request.getServerRequest(), AppendEntriesReplyProto.parser());
    }

    @Override
    public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
        return call(PeerFrameType.INSTALL, request, request.getServerRequest(), InstallSnapshotReplyProto.parser());
    }

    @Override
    public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
            throws IOException {
        return call(
                PeerFrameType.ELECTION, request, request.getServerRequest(), StartLeaderElectionReplyProto.parser());
    }

    @Override
    public RaftServerAsynchronousProtocol async() {
        return this;
    }

    @Override
    public CompletableFuture<AppendEntriesReplyProto> appendEntriesAsync(AppendEntriesRequestProto request)
            throws IOException {
        return send(PeerFrameType.APPEND, request, request.getServerRequest(), AppendEntriesReplyProto.parser());
    }

    @Override
    public CompletableFuture<ReadIndexReplyProto> readIndexAsync(ReadIndexRequestProto request) throws IOException {
        return send(PeerFrameType.READ_INDEX, request, request.getServerRequest(), ReadIndexReplyProto.parser());
    }

    private <T> T call(PeerFrameType kind, MessageLite request, RaftRpcRequestProto header, Parser<T> parser)
            throws IOException {
        try {
            return send(kind, request, header, parser)
                    .get(timeout.toLong(TimeUnit.MILLISECONDS), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for a peer");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof TimeoutException) {
                throw timedOut(e);
            }
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        } catch (TimeoutException e) {
            throw timedOut(e);
        }
    }

    private TimeoutIOException timedOut(Exception cause) {
        return new TimeoutIOException("a peer did not answer within " + timeout, cause);
    }

    private <T> CompletableFuture<T> send(
            PeerFrameType kind, MessageLite request, RaftRpcRequestProto header, Parser<T> parser) throws IOException {
        var connection =
                shared(slots, RaftPeerId.valueOf(header.getReplyId()), "votes").get();
        return connection.within(
                Duration.ofMillis(timeout.toLong(TimeUnit.MILLISECONDS)), connection.call(kind, request, parser));
    }

    private SharedPeerConnection shared(ConcurrentMap<RaftPeerId, SharedPeerConnection> all, RaftPeerId id, String use)
            throws IOException {
        var peer = peer(id);
        return all.compute(id, (_, had) -> {
            if (had != null && had.peer().address().equals(peer.address())) {
                return had;
            }
            return new SharedPeerConnection(peer, use, watch);
        });
    }

    /** The connection for the heartbeats of all Raft groups to a peer. One that no longer answers is replaced. */
    SharedPeerConnection heartbeatsTo(RaftPeerId id) throws IOException {
        var shared = shared(heartbeatConnections, id, "beats");
        shared.ifOpen()
                .filter(open -> open.isStuck(AppenderConnection.SILENT_NANOS))
                .ifPresent(PeerConnection::close);
        return shared;
    }

    Heartbeats heartbeats() {
        return heartbeats;
    }

    private RaftMember peer(RaftPeerId id) throws IOException {
        var peer = peers.get(id);
        if (peer == null) {
            throw new IOException("unknown address of " + id);
        }
        return peer;
    }

    PeerTimer watch() {
        return watch;
    }

    /** Opens a connection for the entries of one Raft group. */
    PeerConnection open(RaftPeerId id) throws IOException {
        return PeerConnection.open(peer(id), "entries", watch);
    }

    @Override
    public void close() {
        port.close();
        slots.values().forEach(SharedPeerConnection::close);
        heartbeatConnections.values().forEach(SharedPeerConnection::close);
    }
}
