package io.takhin.daemon.cluster.node;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.group.RatisNode;
import io.takhin.raft.peer.PeerClient;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerMessenger;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;
import java.util.List;

/**
 * The system's clock, pools of threads, sockets, and Ratis with its files in the node's directory.
 *
 * @param port the node's port for other nodes
 */
public record SystemEnvironment(RaftOptions options, PeerPort port, NodeThreads threads) implements NodeEnvironment {

    /** The environment of a node; its threads start on demand. */
    public SystemEnvironment(RaftOptions options, PeerPort port) {
        this(options, port, ThreadPools.create(options.nodeId()));
    }

    @Override
    public NodeTime time() {
        return NodeTime.SYSTEM;
    }

    @Override
    public IdSource topicIds() {
        return new IdSource();
    }

    @Override
    public RaftGroupStore store(RaftGroupIds ids) {
        return new RaftGroupDirectories(options, ids);
    }

    @Override
    public void serve(PeerGate gate, PeerMessageHandler handler) throws IOException {
        port.serve(gate, handler);
    }

    @Override
    public PeerMessenger connect(PeerGate gate) {
        return new PeerClient(gate);
    }

    @Override
    public Server open(List<RaftGroupStateMachine> groups, PeerGate gate) throws IOException {
        var peers = new PeerClient(gate);
        return new Server(new RatisNode(options.server(), groups, port, peers), peers);
    }
}
