package io.takhin.cli.restart;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Globals;
import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.cluster.NodeInfo;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.LeaderTransfer;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.security.Quota;
import io.takhin.common.admin.security.QuotaAlter;
import io.takhin.common.admin.security.QuotaList;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The cluster behind the admin RPC. All requests go to one node, which forwards them if necessary, so a UNIX socket or
 * a tunnel is enough. While that node is not ready, the admin addresses of the others are tried. Not thread-safe.
 */
final class AdminCluster implements Cluster, Lease.Store, AutoCloseable {

    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration TRANSFER_TIMEOUT = Duration.ofSeconds(30);

    /** The client for the operator's addresses comes first. */
    private final List<AdminClient> all = new ArrayList<>();

    private final ClusterInfo info;
    private AdminClient current;

    /**
     * Connects to the cluster that the global options select.
     *
     * @throws TakhinException if it does not answer
     */
    AdminCluster(Clients clients, Globals globals) {
        current = clients.open(globals);
        all.add(current);
        try {
            info = current.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), TIMEOUT);
            info.nodes().stream()
                    .filter(node -> !node.id().equals(info.nodeId()))
                    .map(NodeInfo::admin)
                    .filter(address -> !address.isEmpty())
                    .distinct()
                    .forEach(address -> all.add(clients.open(globals.at(address))));
        } catch (TakhinException e) {
            all.forEach(AdminClient::close);
            throw e;
        }
    }

    String clusterId() {
        return info.clusterId();
    }

    @Override
    public Observation observe() {
        return observeAt(choose());
    }

    /** Selects the first node that is ready, or else the first that answers. Returns its id. */
    private String choose() {
        String answering = null;
        TakhinException failure = null;
        for (var client : all) {
            try {
                var reply = client.call(AdminMethods.CLUSTER_INFO, new ClusterInfo.Request(), CONNECT_TIMEOUT);
                if (!reply.clusterId().equals(info.clusterId())) {
                    throw TakhinException.of(ErrorCode.UNREACHABLE, "the node that answers is not in this cluster");
                }
                if (reply.ready() || answering == null) {
                    current = client;
                    answering = reply.nodeId();
                }
                if (reply.ready()) {
                    break;
                }
            } catch (TakhinException e) {
                failure = failure == null ? e : failure;
            }
        }
        if (answering == null) {
            throw Objects.requireNonNull(failure);
        }
        return answering;
    }

    @Override
    public Observation observeAt(String id) {
        var members = callAt(id, AdminMethods.NODE_LIST, new NodeList.Request());
        return new Observation(id, members, callAt(id, AdminMethods.HEALTH, new Health.Request()));
    }

    @Override
    public NodeProcess process(String id) {
        var metrics = callAt(id, AdminMethods.METRICS, new NodeMetrics.Request(1));
        return new NodeProcess(metrics.version(), metrics.atMs(), metrics.uptimeMs());
    }

    /** A transfer, unlike a drain, ends by itself. It gives the successor all Raft groups that it has a replica of. */
    @Override
    public void moveLeadership(String id, List<String> successors) {
        for (var successor : successors) {
            if (current.call(AdminMethods.LEADER_SHOW, new LeaderShow.Request(), TIMEOUT).groups().stream()
                    .noneMatch(group -> id.equals(group.leader()))) {
                return;
            }
            if (wouldRelieve(id, successor)) {
                var _ = current.call(
                        AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request(successor, false), TRANSFER_TIMEOUT);
            }
        }
    }

    private boolean wouldRelieve(String id, String successor) {
        try {
            return current
                    .call(AdminMethods.LEADER_TRANSFER, new LeaderTransfer.Request(successor, true), TIMEOUT)
                    .moved()
                    .stream()
                    .anyMatch(moved -> id.equals(moved.before()));
        } catch (TakhinException e) {
            if (e.error().code() == ErrorCode.REFUSED) {
                return false;
            }
            throw e;
        }
    }

    @Override
    public List<Quota> quotas() {
        return current.call(SecurityMethods.QUOTA_LIST, new QuotaList.Request(), TIMEOUT)
                .quotas();
    }

    @Override
    public void alter(Quota quota, List<String> remove) {
        var _ = current.call(SecurityMethods.QUOTA_ALTER, new QuotaAlter.Request(quota, remove, false), TIMEOUT);
    }

    private <Q extends Record, R extends Record> R callAt(String id, AdminMethod<Q, R> method, Q request) {
        return current.call(method.at(id), request, TIMEOUT);
    }

    @Override
    public void close() {
        all.forEach(AdminClient::close);
    }
}
