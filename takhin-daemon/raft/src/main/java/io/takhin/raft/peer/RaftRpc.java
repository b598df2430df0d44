package io.takhin.raft.peer;

import java.time.Duration;
import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerRpc;
import org.apache.ratis.server.ServerFactory;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;

/** The peer protocol as an implementation for Ratis, which creates it by its class name. */
public final class RaftRpc implements RpcType {

    /**
     * The shortest election timeout that can be configured. Leases and heartbeats are based on it instead of the node's
     * own timeout, so that nodes with different timeouts can run together.
     */
    public static final Duration ELECTION_SHORTEST = Duration.ofMillis(600);

    private static final String PORT = "takhin.raft.port";

    /** Used by Ratis. */
    public RaftRpc() {}

    /** Sets the port that a server uses. */
    public static Parameters parameters(PeerPort port) {
        var parameters = new Parameters();
        parameters.put(PORT, port, PeerPort.class);
        return parameters;
    }

    @Override
    public String name() {
        return RaftRpc.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(this, Objects.requireNonNull(parameters.get(PORT, PeerPort.class), PORT));
    }

    private record Factory(RpcType type, PeerPort port) implements ServerFactory {

        @Override
        public RpcType getRpcType() {
            return type;
        }

        @Override
        public RaftServerRpc newRaftServerRpc(RaftServer server) {
            return new PeerServer(type, server, port);
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState leader, FollowerInfo follower) {
            return new PeerAppender(division, leader, follower);
        }
    }
}
