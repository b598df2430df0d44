package io.takhin.daemon.cluster.apply;

import io.takhin.daemon.core.Rejection;
import io.takhin.raft.apply.RaftGroupMachine;
import io.takhin.raft.snapshot.Snapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;

/** The replicated state of a Raft group of a cluster. */
public interface ClusterMachine extends RaftGroupMachine {

    /**
     * Returns why an entry must not be proposed: it is invalid, or requires something that the nodes do not support.
     * Checks that depend on the state belong in {@link #apply}, because this node may lag. Thread-safe.
     */
    Optional<Rejection> problem(ByteBuffer entry);

    @Override
    default Snapshot newestSnapshot(Source peer) throws IOException {
        return SnapshotTransfer.fetch(peer);
    }

    /** Handles another node's {@link ReplicaQuery}, given as JSON, and returns the reply. May block. */
    byte[] answer(ByteBuffer query) throws IOException;
}
