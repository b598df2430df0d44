package io.takhin.daemon.app;

import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.admin.Rejections;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Subscription;
import io.takhin.daemon.port.log.OfflineReplica;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Stands in for the backend while it is being opened, for listeners that already serve requests. Until then, the
 * cluster's state says what the node is waiting for, and {@link #get} refuses all other requests with the same reason.
 */
final class BackendGate implements ClusterState, Supplier<Backend> {

    private final Supplier<ClusterView.Node> self;
    private final List<Consumer<MetadataImage>> metadataListeners = new CopyOnWriteArrayList<>();
    private final List<Runnable> clusterListeners = new CopyOnWriteArrayList<>();
    private volatile @Nullable Backend opened;
    private volatile String state = "starting";
    private volatile boolean serving;

    BackendGate(Supplier<ClusterView.Node> self) {
        this.self = self;
    }

    /** Sets the description of the current startup step, which users see. */
    void state(String newState) {
        state = newState;
    }

    /** Passes requests to the open backend. */
    void open(Backend backend) {
        opened = backend;
        var _ = backend.onMetadata(this::publish);
        publish(backend.metadata());
        var _ = backend.onCluster(this::clusterChanged);
        clusterChanged();
    }

    /** Called when all listeners serve clients: from now on the node is ready if its backend is. */
    void serving() {
        serving = true;
        clusterChanged();
    }

    private void publish(MetadataImage image) {
        metadataListeners.forEach(listener -> listener.accept(image));
    }

    private void clusterChanged() {
        clusterListeners.forEach(Runnable::run);
    }

    /** Whether all listeners serve clients. */
    boolean isServing() {
        return serving;
    }

    /** The open backend; throws NO_LEADER before. */
    @Override
    public Backend get() {
        var backend = opened;
        if (backend == null) {
            throw new TakhinException(Rejections.error(notReady()));
        }
        return backend;
    }

    private Rejection notReady() {
        return new Rejection(Rejection.Reason.NOT_READY, state);
    }

    @Override
    public MetadataImage metadata() {
        var backend = opened;
        return backend == null ? MetadataImage.EMPTY : backend.metadata();
    }

    @Override
    public CompletableFuture<Outcome<MetadataImage>> refresh(Duration timeout) {
        var backend = opened;
        return backend == null
                ? CompletableFuture.completedFuture(new Outcome.Rejected<>(notReady()))
                : backend.refresh(timeout);
    }

    @Override
    public Subscription onMetadata(Consumer<MetadataImage> listener) {
        metadataListeners.add(listener);
        return () -> metadataListeners.remove(listener);
    }

    @Override
    public ClusterView cluster() {
        var backend = opened;
        if (backend != null) {
            var view = backend.cluster();
            return serving || !view.ready() ? view : view.notReady("starting the Kafka listener");
        }
        var node = self.get();
        return new ClusterView("", node.id(), OptionalInt.empty(), List.of(node), false, state);
    }

    @Override
    public CompletableFuture<Void> confirmMembers() {
        var backend = opened;
        return backend == null ? CompletableFuture.completedFuture(null) : backend.confirmMembers();
    }

    @Override
    public Subscription onCluster(Runnable listener) {
        clusterListeners.add(listener);
        return () -> clusterListeners.remove(listener);
    }

    @Override
    public List<RaftGroup> raftGroups() {
        var backend = opened;
        return backend == null ? List.of() : backend.raftGroups();
    }

    @Override
    public List<OfflineReplica> offlineReplicas() {
        var backend = opened;
        return backend == null ? List.of() : backend.offlineReplicas();
    }

    /** Hands over leadership if the backend is open, see {@link Backend#handOver}. */
    void handOver() {
        var backend = opened;
        if (backend != null) {
            backend.handOver();
        }
    }

    /** Closes the backend if it is open. */
    void close() {
        var backend = opened;
        if (backend != null) {
            backend.close();
        }
    }
}
