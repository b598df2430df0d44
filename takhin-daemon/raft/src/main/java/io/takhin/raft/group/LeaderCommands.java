package io.takhin.raft.group;

import io.takhin.raft.RaftMember;
import io.takhin.raft.RaftMembers;
import io.takhin.raft.RatisForms;
import io.takhin.raft.peer.PeerClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.server.RaftServer;
import org.jspecify.annotations.Nullable;

/** Changes the members and the leader of a Raft group through its leader. Blocks the caller; thread-safe. */
final class LeaderCommands {

    private static final long WAIT_S = 5;

    private final RatisNode node;
    private final RaftGroupId group;
    private final PeerClient peers;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong calls = new AtomicLong();

    LeaderCommands(RatisNode node, RaftGroupId group, PeerClient peers) {
        this.node = node;
        this.group = group;
        this.peers = peers;
    }

    /** See {@link RaftReplica#changeMembers}. */
    void change(RaftMember leader, RaftMembers from, RaftMembers to) throws IOException {
        int priority = priority(from.all(), to.all());
        // Always send both complete lists: the incremental mode drops learners, and the array methods drop voters.
        var arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(from.voters(), priority))
                .setListenersInCurrentConf(peers(from.learners(), priority))
                .setServersInNewConf(peers(to.voters(), priority))
                .setListenersInNewConf(to.learners().stream()
                        .map(member -> peer(
                                member,
                                to.standbys().contains(member.id())
                                        ? RatisForms.STANDBY_PRIORITY + priority
                                        : priority))
                        .toList())
                .build();
        var request =
                new SetConfigurationRequest(clientId, RatisForms.id(leader), group, calls.incrementAndGet(), arguments);
        administer(leader, request, server -> server.setConfigurationAsync(request));
    }

    /** See {@link RaftReplica#transferLeadership}. */
    void transfer(RaftMember leader, @Nullable Integer to, Duration timeout) throws IOException {
        var request = new TransferLeadershipRequest(
                clientId,
                RatisForms.id(leader),
                group,
                calls.incrementAndGet(),
                to == null ? null : RatisForms.id(to),
                timeout.toMillis());
        administer(leader, request, server -> server.transferLeadershipAsync(request));
    }

    private interface Local {
        CompletableFuture<RaftClientReply> call(RaftServer server) throws IOException;
    }

    private void administer(RaftMember leader, RaftClientRequest request, Local local) throws IOException {
        if (leader.id() != node.nodeId()) {
            peers.administer(leader, request);
            return;
        }
        RatisNode.await(local.call(node.server()), WAIT_S);
    }

    /**
     * The priority for all members in the next configuration. It has no effect on elections, because all members have
     * the same priority. It is toggled when an address changes, because Ratis ignores a change of addresses unless
     * something else changes as well.
     */
    private int priority(List<RaftMember> from, List<RaftMember> to) {
        int current = node.division(group).getRaftConf().getAllPeers(RaftPeerRole.FOLLOWER).stream()
                .mapToInt(RaftPeer::getPriority)
                .max()
                .orElse(0);
        boolean moved = to.stream()
                .anyMatch(member ->
                        from.stream().anyMatch(before -> before.id() == member.id() && !before.equals(member)));
        return moved ? 1 - Math.min(current, 1) : current;
    }

    private static List<RaftPeer> peers(List<RaftMember> members, int priority) {
        return members.stream().map(member -> peer(member, priority)).toList();
    }

    private static RaftPeer peer(RaftMember member, int priority) {
        return RaftPeer.newBuilder(RatisForms.peer(member))
                .setPriority(priority)
                .build();
    }
}
