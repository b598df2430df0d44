package io.takhin.daemon.cluster.membership;

import io.takhin.common.config.HostPort;
import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.raft.RaftMember;
import java.time.Clock;
import java.util.List;
import java.util.UUID;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the new addresses of members that have moved into the configuration of the metadata group, on its leader. The
 * leaders of the data groups copy them from there. Peers that start later can then reach a member before it connects to
 * them.
 */
public record AddressUpdater(
        RaftGroups groups, MemberMonitor monitor, MetadataClient metadata, PeerRegistry registry, Clock clock) {

    private static final Logger LOG = LoggerFactory.getLogger(AddressUpdater.class);

    /** How long a member must have been reachable at its new address. */
    private static final long STEADY_MS = 3_000;

    private static final long TIMEOUT_MS = 60_000;

    private static final String ID_PREFIX = "addresses-";

    /** Whether the membership change with this id only updates addresses. */
    public static boolean isUpdate(String changeId) {
        return changeId.startsWith(ID_PREFIX);
    }

    /** The other members that this node reaches at a new address. Does not block. */
    public List<NodeAddress> moved() {
        var recorded = groups.metadata().membership().all().toList();
        return recorded.stream()
                .filter(node -> !isThisNode(node))
                .map(this::current)
                .filter(node -> !recorded.contains(node))
                .toList();
    }

    /** Starts a membership change if a member's address differs from the configuration. */
    public void update() {
        var control = metadata.control();
        if (!groups.metadata().leads() || control.change() != null) {
            return;
        }
        var before = groups.metadata().membership();
        var after = current(before);
        if (after.equals(before) || !isUnambiguous(after)) {
            return;
        }
        var what = "update addresses of "
                + after.all()
                        .filter(node -> before.all().noneMatch(node::equals))
                        .map(node -> "node " + node.id())
                        .collect(Collectors.joining(", "));
        LOG.atInfo().addKeyValue("change", what).log("Members have moved to another Raft address");
        var change = new MembershipChange(
                ID_PREFIX + UUID.randomUUID(),
                what,
                List.of(after),
                0,
                before,
                before,
                false,
                clock.millis() + TIMEOUT_MS);
        metadata.propose(new MetadataCommand.StartChange(change, control.last()));
    }

    private Membership current(Membership members) {
        return new Membership(
                members.voters().stream().map(this::current).toList(),
                members.learners().stream().map(this::current).toList());
    }

    /** Returns a member with the address that it reports, once it has been reached there. */
    private NodeAddress current(NodeAddress node) {
        var reported = new NodeAddress(node.id(), registry.addressOf(new RaftMember(node.id(), node.raft())));
        if (reported.equals(node) || HostPort.parse(reported.raft()).isWildcard()) {
            return node;
        }
        boolean reached = isThisNode(node)
                ? isConfirmed(node, reported)
                : monitor.steadyMs(node.id()) >= STEADY_MS
                        && registry.wasReached(new RaftMember(node.id(), reported.raft()));
        return reached ? reported : node;
    }

    /**
     * Whether this node's own new address is confirmed. Behind NAT, a node can be wrong about its address, so another
     * member must have reached it there. A single node needs no confirmation to replace a loopback address.
     */
    private boolean isConfirmed(NodeAddress recorded, NodeAddress reported) {
        return groups.metadata().membership().all().count() == 1
                ? HostPort.parse(recorded.raft()).isLoopback()
                : monitor.statuses().stream().anyMatch(status -> status.moved().contains(reported));
    }

    private boolean isThisNode(NodeAddress node) {
        return node.id() == groups.metadata().nodeId();
    }

    /**
     * Whether no two members would have the same address. If two members swap their addresses, they are updated
     * together.
     */
    private static boolean isUnambiguous(Membership members) {
        return members.all().map(NodeAddress::raft).distinct().count()
                == members.all().count();
    }
}
