package io.takhin.daemon.cluster.membership;

import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.raft.peer.PeerIdentity;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Stops a node that has founded a new cluster in the place of a member. That happens when the first node of a cluster
 * that has grown starts without its data directory, because its configuration still names it as the only initial voter.
 * It knows no peers, but they keep connecting to it. Thread-safe.
 */
final class MistakenFounding {
    private final NodeIdentity identity;
    private final Path directory;
    private final FaultHandler faults;

    /** Whether this process has founded its cluster and has not connected to another node since. */
    private volatile boolean alone;

    /** Takes the identity as it was before the Raft logs were opened. */
    MistakenFounding(NodeIdentity identity, Path directory, FaultHandler faults) {
        this.identity = identity;
        this.directory = directory;
        this.faults = faults;
        this.alone = identity.stage() == NodeIdentity.Stage.MEMBER
                && identity.initialVoters().size() == 1;
    }

    /** Called when this node has reached another one, which it may be adding. */
    void reachedPeer() {
        alone = false;
    }

    /** Returns why a peer that takes this node for a member of its cluster is refused; empty if that may be true. */
    String check(PeerIdentity caller) {
        if (!alone || caller.clusterId().isEmpty() || caller.nodeId() == identity.nodeId()) {
            return "";
        }
        var mark = new RemovedMark(identity.nodeId(), caller.clusterId(), RemovedMark.FOUNDED_ANOTHER, false, true);
        var error = mark.refusal(directory);
        var text = error.message() + "; " + error.hint();
        stop(mark, new IOException(text));
        return text;
    }

    /**
     * The problem to report after a connection with TLS, or empty. Anybody can make one, so it does not stop the node.
     */
    String checkTlsCaller() {
        return alone
                ? "node " + identity.nodeId()
                        + " has founded a new cluster without TLS, but gets connections with TLS at its Raft address;"
                        + " if it was a member of a secured cluster, stop it: what clients write here does not reach"
                        + " that cluster. To rejoin, start it with an empty directory and --join-file, without init or"
                        + " initial voters"
                : "";
    }

    private synchronized void stop(RemovedMark mark, IOException reason) {
        if (!RemovedMark.isIn(directory)) {
            try {
                mark.write(directory);
            } catch (IOException e) {
                reason.addSuppressed(e);
            }
            reason.setStackTrace(new StackTraceElement[0]);
            faults.fatal("the data directory is new, but the node is a member of a cluster", reason);
        }
    }
}
