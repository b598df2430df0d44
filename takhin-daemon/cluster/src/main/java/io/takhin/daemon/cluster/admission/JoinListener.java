package io.takhin.daemon.cluster.admission;

import io.takhin.common.json.RecordJson;
import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.node.NodeFiles;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.raft.peer.PeerGate;
import io.takhin.raft.peer.PeerIdentity;
import io.takhin.raft.peer.PeerMessage;
import io.takhin.raft.peer.PeerMessageHandler;
import io.takhin.raft.peer.PeerPort;
import io.takhin.raft.peer.RecoveryEpoch;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Waits for this node to be added to a cluster: answers with the node's status, and receives the id of the cluster to
 * join. That id is written to the data directory before the request is acknowledged.
 */
public final class JoinListener implements PeerMessageHandler {

    /** The Raft group id in messages to a node that has no Raft groups yet. Its seed is part of the wire format. */
    public static final UUID GROUP = UUID.nameUUIDFromBytes("takhin/lobby".getBytes(StandardCharsets.UTF_8));

    private static final Logger LOG = LoggerFactory.getLogger(JoinListener.class);

    private final RaftOptions options;
    private final WaitingGate gate;
    private final Supplier<NodeStatus> status;
    private final CompletableFuture<NodeIdentity> joined = new CompletableFuture<>();

    /** The port for other nodes, see {@link PeerPort#serve}. */
    @FunctionalInterface
    public interface Port {
        /** Passes the messages of the nodes that a gate admits to a handler. */
        void serve(PeerGate gate, PeerMessageHandler handler) throws IOException;
    }

    /**
     * Creates the listener of a node. The cluster and Raft groups in {@code options} are ignored; {@code status}
     * returns the node's current status.
     */
    public JoinListener(RaftOptions options, Supplier<NodeStatus> status) {
        this.gate = new WaitingGate(options);
        this.options = options;
        this.status = status;
    }

    /** The gate of the node while it waits. */
    public WaitingGate gate() {
        return gate;
    }

    /** Whether the directory belongs to a cluster now. */
    boolean hasJoined() {
        return joined.isDone();
    }

    /**
     * Waits on the node's Raft address until a member sends the id of the cluster to join. Returns false if
     * {@code closed} completes first.
     *
     * @throws IOException if the address can't be listened on
     */
    public boolean await(Port port, CompletableFuture<?> closed) throws IOException {
        port.serve(gate, this);
        LOG.atInfo().addKeyValue("raft", options.raft()).log("This node is waiting to be added to a cluster");
        CompletableFuture.anyOf(joined, closed).join();
        if (joined.isDone()) {
            LOG.atInfo().addKeyValue("cluster", joined.join().clusterId()).log("This node was added to a cluster");
        }
        return joined.isDone();
    }

    @Override
    public boolean isPublic(ByteBuffer query) {
        return ReplicaQuery.isPublic(query);
    }

    @Override
    public CompletableFuture<byte[]> answer(PeerMessage message, PeerIdentity from) throws IOException {
        if (!message.group().equals(GROUP)) {
            throw new UnknownRaftGroupException("this node does not belong to a cluster yet");
        }
        var query = ReplicaQuery.read(message, RecordJson.Unknown.IGNORE);
        if (query instanceof ReplicaQuery.Join(var clusterId, var nodeId, var epoch, var index)) {
            if (nodeId != options.nodeId()) {
                throw new IOException("this is node " + options.nodeId() + ", not " + nodeId);
            }
            join(clusterId, epoch, index);
        } else if (!(query instanceof ReplicaQuery.Status)) {
            throw new IOException("this node does not belong to a cluster yet");
        }
        return CompletableFuture.completedFuture(RecordJson.toBytes(status.get()));
    }

    private synchronized void join(String clusterId, RecoveryEpoch epoch, long index) throws IOException {
        var identity = NodeIdentity.fresh(options.nodeId(), clusterId, 0, List.of(), NodeIdentity.Stage.MEMBER)
                .joined(epoch, index);
        if (!joined.isDone()) {
            NodeFiles.forgetPeers(options.directory());
            identity.write(options.directory());
            joined.complete(identity);
        } else if (!joined.join().clusterId().equals(clusterId)) {
            throw new IOException("this node was just added to another cluster");
        }
    }
}
