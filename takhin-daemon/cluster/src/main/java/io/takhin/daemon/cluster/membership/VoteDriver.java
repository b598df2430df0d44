package io.takhin.daemon.cluster.membership;

import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.MetadataVotes;
import io.takhin.daemon.core.placement.MetadataVotes.Presence;
import java.io.IOException;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Gives the votes in the metadata group to the nodes that {@link MetadataVotes} chooses, one node at a time. It runs on
 * the metadata leader and keeps no state: the Raft configuration itself says who is a standby. The {@link Membership}
 * of the cluster is the same before and after, so no membership change is stored.
 */
public record VoteDriver(RaftGroups groups, MemberMonitor monitor, Supplier<String> ownRack) {

    private static final Logger LOG = LoggerFactory.getLogger(VoteDriver.class);

    /**
     * How long a node is unreachable before a standby takes over its vote. That copies nothing, so it need not wait for
     * {@code raft.replaceAfter}.
     */
    private static final long ABSENT_MS = 10_000;

    /** Maximum lag in entries of a standby that gets a vote; commits may have to wait for it. */
    private static final long LAG_MAX = 100;

    /** Maximum time since the last reply of a standby that gets a vote: a few heartbeat intervals. */
    private static final long SILENT_MS_MAX = 1500;

    /** Takes the next step, if any. Blocks for a few seconds at most; must not run at the same time as a change. */
    public void drive() {
        var group = groups.metadata();
        var leader = group.leaderMember();
        if (!group.leads() || leader.isEmpty() || groups.image().control().change() != null) {
            return;
        }
        var next = votes(group.membership(), group.nodeId())
                .next()
                .filter(node -> node.votes() || FollowerLag.isClose(group, node.id(), LAG_MAX, SILENT_MS_MAX));
        if (next.isEmpty()) {
            return;
        }
        var node = next.get();
        try {
            group.changeVote(leader.get(), node.id(), !node.votes());
            LOG.atInfo()
                    .addKeyValue("node", node.id())
                    .addKeyValue("rack", node.rack())
                    .log(node.votes() ? "A voter of the metadata has become a standby" : "A standby votes again");
        } catch (IOException e) {
            // Retried by the next run if still needed.
            LOG.atDebug().addKeyValue("node", node.id()).setCause(e).log("A vote could not be changed");
        }
    }

    /** The ids of the standbys that a cluster with these members should have. */
    public Set<Integer> predicted(Membership members) {
        return Set.copyOf(votes(members, groups.metadata().leader().orElse(-1)).standbys());
    }

    private MetadataVotes votes(Membership members, int leader) {
        var standbys = groups.metadata().standbys();
        var nodes = members.voters().stream()
                .map(NodeAddress::id)
                .map(id -> new MetadataVotes.Node(id, rack(id), !standbys.contains(id), presence(id)))
                .toList();
        return new MetadataVotes(nodes, leader);
    }

    private String rack(int id) {
        return id == groups.metadata().nodeId()
                ? ownRack.get()
                : monitor.status(id).map(NodeStatus::rack).orElse("");
    }

    private Presence presence(int id) {
        boolean alive = monitor.alive(id);
        if (groups.image().control().isEmptied(id)) {
            return alive ? Presence.LEAVING : Presence.ABSENT;
        }
        if (!alive && monitor.silentMs(id) > ABSENT_MS) {
            return Presence.ABSENT;
        }
        // A leader knows that a follower is alive before it has that node's status, which contains the rack.
        boolean known = id == groups.metadata().nodeId() || monitor.status(id).isPresent();
        return alive && known ? Presence.PRESENT : Presence.SILENT;
    }
}
