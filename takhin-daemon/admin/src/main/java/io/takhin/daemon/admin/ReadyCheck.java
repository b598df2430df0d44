package io.takhin.daemon.admin;

import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.port.ClusterState;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Subscription;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Prevents replies based on incomplete metadata while the node is starting. */
public final class ReadyCheck {

    /** How long to wait for the data groups to elect leaders; longer than an election takes. */
    private static final long ELECTION_NANOS = TimeUnit.SECONDS.toNanos(5);

    private ReadyCheck() {}

    /**
     * Throws NO_LEADER if the node is not ready. While the metadata has a leader, waits a few seconds first: the data
     * groups then elect theirs.
     */
    public static void require(ClusterState state) {
        var cluster = state.cluster();
        if (!cluster.ready() && cluster.controllerId().isPresent()) {
            cluster = elected(state);
        }
        if (!cluster.ready()) {
            throw new TakhinException(
                    Rejections.error(new Rejection(Rejection.Reason.NOT_READY, cluster.notReadyReason())));
        }
    }

    private static ClusterView elected(ClusterState state) {
        return Subscription.await(
                        state::onCluster,
                        () -> Optional.of(state.cluster())
                                .filter(now -> now.ready() || now.controllerId().isEmpty()),
                        System.nanoTime() + ELECTION_NANOS)
                .orElseGet(state::cluster);
    }
}
