package io.takhin.daemon.port;

import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.log.OfflineReplica;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** The cluster and its metadata as this node knows them. The contract of {@link Backend} applies. */
public interface ClusterState {

    /** The newest metadata that this node has applied; does not block. */
    MetadataImage metadata();

    /**
     * The current metadata, including every change that was completed before the call (linearizable). In a cluster,
     * that requires a leader with a majority; rejected with NOT_READY if it is not available in time.
     */
    CompletableFuture<Outcome<MetadataImage>> refresh(Duration timeout);

    /** The current state of a topic, see {@link #refresh}. */
    default CompletableFuture<Outcome<TopicState>> topic(String name, Duration timeout) {
        return refresh(timeout).thenApply(now -> now.flatMap(image -> image.existing(name)));
    }

    /** Calls {@code listener} with each new image, in order, on a thread of the backend; it must not block. */
    Subscription onMetadata(Consumer<MetadataImage> listener);

    /**
     * The nodes, the metadata leader, and whether this node is ready. Does not block, but collects all problems of the
     * cluster, which costs more than a small request.
     */
    ClusterView cluster();

    /** The id of this node. Fast enough to be called for each request. */
    default int nodeId() {
        return cluster().nodeId();
    }

    /** The nodes of {@link #cluster}. Fast enough to be called for each request. */
    default List<ClusterView.Node> nodes() {
        return cluster().nodes();
    }

    /**
     * Requests the status of the other nodes. Completes within a few seconds, when {@link #cluster} no longer reports a
     * node as alive that had crashed or hung before the call.
     */
    default CompletableFuture<Void> confirmMembers() {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Calls {@code listener} after {@link #cluster} may have changed, for instance after an election. Calls may be
     * merged. They run on a thread of the backend and must not block.
     */
    default Subscription onCluster(Runnable listener) {
        return () -> {};
    }

    /** The Raft groups that this node is a member of, as known to it; empty on a standalone node. Does not block. */
    default List<RaftGroup> raftGroups() {
        return List.of();
    }

    /** The partitions whose logs on this node have failed, while the node continues to run. Does not block. */
    default List<OfflineReplica> offlineReplicas() {
        return List.of();
    }
}
