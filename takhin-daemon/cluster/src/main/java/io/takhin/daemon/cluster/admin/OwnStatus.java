package io.takhin.daemon.cluster.admin;

import io.takhin.daemon.cluster.RaftOptions;
import io.takhin.daemon.cluster.RaftPorts;
import io.takhin.daemon.cluster.admission.PeerRegistry;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.membership.AddressUpdater;
import io.takhin.daemon.cluster.status.FollowerLag;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.port.NodeCondition;
import io.takhin.daemon.port.log.OfflineReplica;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The status that this node reports to the other members.
 *
 * @param lag the progress of the followers of the groups that it leads
 * @param condition its condition; does not block
 * @param placed the placements that it has carried out, see {@link NodeStatus#placed}
 */
record OwnStatus(
        RaftOptions options,
        RaftPorts ports,
        RaftGroups groups,
        PeerRegistry registry,
        FollowerLag lag,
        LostEntries lostEntries,
        AddressUpdater addresses,
        Supplier<NodeCondition> condition,
        Supplier<Map<String, Long>> placed) {

    NodeStatus status() {
        var self = ports.self().get();
        var control = groups.image().control();
        var leaderless = groups.leaderless();
        var offline = groups.replicas().offline().list().stream()
                .map(OfflineReplica::partition)
                .limit(NodeStatus.OFFLINE_MAX)
                .toList();
        return new NodeStatus(
                self.id(),
                self.kafka(),
                self.admin(),
                ports.version(),
                registry.self().start(),
                condition.get().with(lostEntries.problems()),
                groups.committed(),
                options.clusterId(),
                configuration(),
                control.last(),
                control.lastFailed(),
                lag.led(),
                ports.capacity(),
                NodeStatus.Levels.OWN,
                self.listeners(),
                self.rack(),
                placed.get(),
                groups.complete(),
                ports.space().spareBytes(),
                self.security(),
                leaderless.isEmpty() ? null : leaderless,
                offline.isEmpty() ? null : offline,
                groups.producers().usedPercent(),
                lostEntries.blocked(),
                ports.clock().millis(),
                addresses.moved());
    }

    /** The members that this node knows. */
    NodeStatus.Configuration configuration() {
        // Read the index before the members. Old members paired with the index of a later change would tell a new node
        // that it was removed.
        long index = groups.metadata().membershipIndex();
        var known =
                groups.metadata().membership().withoutVotes(groups.metadata().standbys());
        return new NodeStatus.Configuration(
                index,
                groups.metadata().isMembershipApplied(),
                known.voters().stream().map(voter -> voter.id()).toList(),
                known.learners().stream().map(learner -> learner.id()).toList(),
                pending(),
                groups.image().control().placement().emptied());
    }

    private List<Integer> pending() {
        var change = groups.image().control().change();
        return change == null
                ? List.of()
                : Stream.concat(Stream.of(change.fallback()), change.steps().stream())
                        .flatMap(step -> step.all().map(member -> member.id()))
                        .distinct()
                        .toList();
    }
}
