package io.takhin.daemon.cluster;

import io.takhin.common.error.UnsupportedLevelException;
import io.takhin.daemon.cluster.admission.KnownIncarnations;
import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.admission.RemovedMark;
import io.takhin.daemon.cluster.group.RaftGroupReplicas;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.NodeEnvironment;
import io.takhin.daemon.cluster.node.NodeIdentity;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.node.SystemEnvironment;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.recover.ClusterRecovery;
import io.takhin.daemon.port.log.LogStore;
import io.takhin.raft.peer.PeerPort;
import java.io.IOException;

/** Opens the directory of a node and starts its backend. */
public final class BackendStart {

    private BackendStart() {}

    /**
     * Restores the directory's state from its newest snapshots and joins the cluster; later entries are replayed in the
     * background. Returns before the groups have leaders: {@link RaftBackend#cluster} says when the node is ready.
     *
     * @param port serves other nodes from now on; the backend closes it, and a failure does, too
     * @throws IOException if something can't be opened; the message names it and the next step
     * @throws UnsupportedLevelException if a snapshot is of a newer release
     * @throws io.takhin.common.error.TakhinException if the directory belongs to another node or cluster
     */
    public static RaftBackend open(RaftOptions options, RaftPorts ports, PeerPort port, LogStore.Progress progress)
            throws IOException {
        var environment = new SystemEnvironment(options, port);
        try {
            return open(options, ports, environment, progress);
        } catch (Throwable e) {
            port.close();
            environment.threads().close(1);
            throw e;
        }
    }

    /**
     * Restores the directory's state and joins the cluster in the given environment, which stays open after a failure.
     */
    public static RaftBackend open(
            RaftOptions options, RaftPorts ports, NodeEnvironment environment, LogStore.Progress progress)
            throws IOException {
        RemovedMark.refuse(options.directory());
        var identity = NodeIdentity.claim(options);
        var hosted = HostedDataGroups.in(options.directory(), identity.dataGroups());
        var before = new RaftGroupIds(options.clusterId(), hosted.open(), identity.epoch());
        // The files of incomplete or removed replicas are deleted first, because Ratis would open their logs.
        for (int number : hosted.remnants()) {
            environment.store(before).delete(number);
        }
        var pending = identity.pending();
        var ids = pending == null ? before : new RaftGroupIds(options.clusterId(), hosted.open(), pending.epoch());
        if (pending != null) {

            environment.store(before).switchTo(ids, pending, ClusterRecovery.firstCommands(pending.epoch()));
            identity = identity.recovering(pending.epoch(), null);
            identity.write(options.directory());
        }
        var incarnations = new KnownIncarnations(options.directory(), identity.initialVoters());
        var registry = new PeerRegistry(identity, options, incarnations, ports.clock(), ports.faults());
        try (var peers = new Peers(environment.connect(registry), environment.time())) {
            registry.address().refuseCopy(peers);
        }
        var events = new RaftEvents(ports.faults(), ids, environment.time());
        var handler = new PeerRequestHandler(
                options, ids, incarnations, environment.threads().work());
        environment.serve(registry, handler);
        var replicas = new RaftGroupReplicas(options, ports, ids, environment, events);
        ports.space().check();
        // Compaction is disabled, because the configs in the snapshots may be outdated. MaintenanceTasks enables it
        // later.
        ports.logs().compactOnlyIf(_ -> false);

        replicas.restore(pending != null, progress);
        var backend = new RaftBackend(options, ports, ids, hosted, events, environment, replicas, registry);
        backend.start(handler, options.listen());
        return backend;
    }
}
