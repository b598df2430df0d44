package io.takhin.daemon.cluster.node;

import io.takhin.daemon.port.IdSource;
import io.takhin.daemon.port.NodeTime;
import io.takhin.raft.apply.RaftGroupStateMachine;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerMessenger;
import java.io.IOException;
import java.util.List;

/**
 * What a cluster node needs from the machine that it runs on: time, threads, random ids, the network, and a Raft server
 * with its files. {@link SystemEnvironment} is the production implementation. With another implementation, the rest of
 * the node runs unchanged in a deterministic simulation.
 */
public interface NodeEnvironment {

    /**
     * A Raft server that is not started yet.
     *
     * @param peers sends messages over the connections that the server uses for requests to leaders; the caller closes
     *     it
     */
    record Server(RaftNode node, PeerMessenger peers) {}

    /** The monotonic clock and its timeouts. */
    NodeTime time();

    /** The threads of the node, which the backend closes. */
    NodeThreads threads();

    /** The source of the ids of new topics. */
    IdSource topicIds();

    /** The logs and snapshots of the Raft groups with these ids. */
    RaftGroupStore store(RaftGroupIds ids);

    /** Passes the messages of the nodes that a gate admits to a handler, from now on. */
    void serve(PeerGate gate, PeerMessageHandler handler) throws IOException;

    /** Sends messages to the nodes that a gate admits; the caller closes it. */
    PeerMessenger connect(PeerGate gate);

    /** Opens the replicas whose logs exist. Closing the server ends {@link #serve} as well. */
    Server open(List<RaftGroupStateMachine> groups, PeerGate gate) throws IOException;
}
