package io.takhin.daemon.cluster.admin;

import io.takhin.common.admin.cluster.ClusterUpgrade;
import io.takhin.common.admin.cluster.NodeRelease;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.FeatureLevel;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.replica.DataCommand;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;

/** Raises the cluster's feature level, on request and automatically right after the cluster was formed. */
public final class FeatureLevels {

    private static final Duration RAISE_TIMEOUT = Duration.ofSeconds(5);

    /** How long a new cluster waits for all members to report what they support. */
    private static final long FORMING_NANOS = 5_000_000_000L;

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final MetadataClient metadata;
    private final String version;
    private final AtomicBoolean raising = new AtomicBoolean();

    /** When this node began to form the cluster, 0 if it does not form one. */
    private volatile long formingNanos;

    FeatureLevels(RaftGroups groups, MemberMonitor monitor, MetadataClient metadata, String version) {
        this.groups = groups;
        this.monitor = monitor;
        this.metadata = metadata;
        this.version = version;
    }

    /** Marks this node as the one that assigns the cluster id. */
    void forming() {
        formingNanos = groups.time().nanoTime() | 1;
    }

    /** Whether this node is forming the cluster and has not chosen its first feature level yet. */
    boolean isForming() {
        return formingNanos != 0 && groups.time().nanoTime() - formingNanos < FORMING_NANOS;
    }

    /**
     * Sets a new cluster to the highest level that all members support, once all have reported theirs. Members that
     * have not reported within five seconds are not considered. Blocks until it is decided.
     */
    void raiseFirst() {
        if (formingNanos != 0 && groups.image().dataGroups() > 0 && raising.compareAndSet(false, true)) {
            try {
                raiseFirstNow();
            } finally {
                raising.set(false);
            }
        }
    }

    private void raiseFirstNow() {
        boolean waits = isForming();
        int level = nodes().stream()
                .mapToInt(NodeRelease::featureLevel)
                .filter(reported -> waits || reported > 0)
                .min()
                .orElse(0);
        if (level > groups.image().featureLevel()) {
            metadata.propose(new MetadataCommand.RaiseFeatureLevel(level, version));

            var _ = raiseDataGroups(level).whenComplete((_, _) -> endForming(level));
        }
        endForming(level);
    }

    private void endForming(int level) {
        // The level is unset as long as a member has not reported what it supports.
        boolean raised = level != FeatureLevel.UNSET
                && groups.image().featureLevel() == level
                && groups.data().stream()
                        .allMatch(group -> group.machine().image().featureLevel() == level);
        if (raised || !groups.metadata().leads()) {
            formingNanos = 0;
            groups.signals().clusterChanged();
        }
    }

    /**
     * Raises the feature level of the data groups. Their leaders repeat the command periodically in case it is lost.
     */
    private CompletableFuture<?> raiseDataGroups(int level) {
        var command = DataGroup.toBytes(new DataCommand.RaiseFeatureLevel(level, version));
        return CompletableFuture.allOf(groups.data().stream()
                .map(group -> group.client().command(command, RAISE_TIMEOUT))
                .toArray(CompletableFuture[]::new));
    }

    ClusterUpgrade.Reply upgrade(ClusterUpgrade.Request request, Duration timeout) {
        metadata.refresh(timeout);
        int before = groups.image().featureLevel();
        var nodes = nodes();
        int newest = nodes.stream().mapToInt(NodeRelease::featureLevel).max().orElse(before);
        var outdated =
                nodes.stream().filter(node -> node.featureLevel() < newest).toList();
        if (!outdated.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "not every node supports feature level " + newest + ": "
                                    + outdated.stream().map(FeatureLevels::text).collect(Collectors.joining(", ")))
                    .withHint("install this release on them and start them, then run takhin cluster upgrade again");
        }
        if (newest > before && !request.dryRun()) {
            metadata.command(new MetadataCommand.RaiseFeatureLevel(newest, version), timeout);
            var _ = raiseDataGroups(newest);
        }
        return new ClusterUpgrade.Reply(request.dryRun(), before, Math.max(newest, before), nodes);
    }

    private static String text(NodeRelease node) {
        return node.featureLevel() == 0
                ? "node " + node.id() + " is unreachable"
                : "node " + node.id() + " runs " + node.version() + ", which supports " + node.featureLevel();
    }

    /** The release of each member; the feature level of an unreachable node is unknown. */
    private List<NodeRelease> nodes() {
        return groups.metadata().membership().all().map(this::release).toList();
    }

    private NodeRelease release(NodeAddress node) {
        var id = String.valueOf(node.id());
        if (node.id() == groups.metadata().nodeId()) {
            return new NodeRelease(id, version, FeatureLevel.NEWEST);
        }
        return monitor.status(node.id())
                .filter(_ -> monitor.alive(node.id()))
                .map(status -> new NodeRelease(
                        id, status.version(), status.featureLevels().newest()))
                .orElseGet(() -> new NodeRelease(id, "", 0));
    }
}
