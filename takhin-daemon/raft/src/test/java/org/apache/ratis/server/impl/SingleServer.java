package org.apache.ratis.server.impl;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcReplyProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionReplyProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.statemachine.StateMachine;
import org.apache.ratis.util.TimeDuration;

/** A Raft server without a network. No peer answers, except for {@link #AGREEING} ones. */
public final class SingleServer implements RpcType {

    /** The server itself. */
    public static final RaftPeer PEER =
            RaftPeer.newBuilder().setId("n1").setAddress("127.0.0.1:1").build();

    /** Peers that grant each vote and acknowledge each entry. */
    static final List<RaftPeer> AGREEING = Stream.of("n98", "n99")
            .map(id -> RaftPeer.newBuilder().setId(id).setAddress(id + ":1").build())
            .toList();

    /** Used by Ratis, which instantiates the class by name. */
    public SingleServer() {}

    /** Creates a server with its files in {@code directory}, without starting it. */
    public static RaftServer create(Path directory, RaftGroup group, StateMachine stateMachine) throws IOException {
        var properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new SingleServer());
        RaftServerConfigKeys.setStorageDir(properties, List.of(directory.toFile()));
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, TimeDuration.valueOf(100, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, TimeDuration.valueOf(200, TimeUnit.MILLISECONDS));
        RaftServerConfigKeys.Log.setSegmentCacheNumMax(properties, 0);
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        return RaftServer.newBuilder()
                .setServerId(PEER.getId())
                .setGroup(group)
                .setStateMachine(stateMachine)
                .setProperties(properties)
                .build();
    }

    @Override
    public String name() {
        return SingleServer.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this);
    }

    private record Factory(RpcType type) implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new NoNetwork(type);
        }
    }

    private record NoNetwork(RpcType type) implements RaftServerRpc {

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public void start() {
            // There are no connections.
        }

        @Override
        public InetSocketAddress getInetSocketAddress() {
            return InetSocketAddress.createUnresolved("127.0.0.1", 1);
        }

        @Override
        public void addRaftPeers(Collection<RaftPeer> peers) {
            // There are no peers.
        }

        @Override
        public void handleException(RaftPeerId peer, Exception e, boolean reconnect) {
            throw new IllegalStateException(e);
        }

        @Override
        public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
            return RequestVoteReplyProto.newBuilder()
                    .setServerReply(agree(request.getServerRequest()))
                    .setTerm(request.getCandidateTerm())
                    .build();
        }

        @Override
        public AppendEntriesReplyProto appendEntries(AppendEntriesRequestProto request) throws IOException {
            long next = (request.hasPreviousLog() ? request.getPreviousLog().getIndex() + 1 : 0)
                    + request.getEntriesCount();
            return AppendEntriesReplyProto.newBuilder()
                    .setServerReply(agree(request.getServerRequest()))
                    .setTerm(request.getLeaderTerm())
                    .setNextIndex(next)
                    .build();
        }

        private static RaftRpcReplyProto agree(RaftRpcRequestProto request) throws IOException {
            if (AGREEING.stream().noneMatch(peer -> peer.getId().toByteString().equals(request.getReplyId()))) {
                throw noPeer();
            }
            return RaftRpcReplyProto.newBuilder()
                    .setRequestorId(request.getRequestorId())
                    .setReplyId(request.getReplyId())
                    .setSuccess(true)
                    .build();
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) throws IOException {
            throw noPeer();
        }

        @Override
        public StartLeaderElectionReplyProto startLeaderElection(StartLeaderElectionRequestProto request)
                throws IOException {
            throw noPeer();
        }

        private static IOException noPeer() {
            return new IOException("there is no peer");
        }

        @Override
        public void close() {
            // There is nothing to close.
        }
    }
}
