package io.takhin.daemon.cluster.placement;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroupReplicas;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.HostedDataGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.node.RaftGroupStore;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.cluster.status.LeaderReports;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.placement.MemberSteps;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.RecoveryNeed;
import io.takhin.daemon.retry.Retries;
import io.takhin.daemon.retry.Retry;
import io.takhin.raft.group.RaftNode;
import io.takhin.raft.group.RaftReplica;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens and removes this node's replicas of data groups, as the metadata places them. A replica is removed only after
 * the group has committed a configuration without this node. One thread at a time calls {@link #run}.
 */
public final class ReplicaHosting {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicaHosting.class);

    /** How long a leader may still add a replica after its placement was cancelled. */
    private static final long CANCEL_NANOS = 5_000_000_000L;

    private final RaftGroups groups;
    private final RaftGroupReplicas replicas;
    private final RaftNode node;
    private final RaftGroupStore directories;
    private final HostedDataGroups hosted;
    private final DataGroupLocations locations;

    /**
     * For each data group by number, when this node first saw that its replica, which was still being added, is no
     * longer in the placement.
     */
    private final Map<Integer, Long> cancelledNanos = new HashMap<>();

    /** The data groups whose present replica on this node has been a member at some time. */
    private final Set<Integer> admitted = new HashSet<>();

    private final Retries<Integer> retries;

    private final Retry sweeps;
    private final LastCopies lastCopies;

    /** Whether the Raft logs of removed replicas may still be on disk. */
    private boolean hasRemoved = true;

    /** The versions of the placements that this node has carried out, see {@link #placed}. */
    private volatile Map<String, Long> placed = Map.of();

    /** The replicas of a node. */
    public ReplicaHosting(
            RaftGroups groups,
            RaftGroupReplicas replicas,
            RaftNode node,
            RaftGroupStore directories,
            HostedDataGroups hosted,
            LastCopies lastCopies) {
        this.groups = groups;
        this.replicas = replicas;
        this.node = node;
        this.directories = directories;
        this.hosted = hosted;
        this.locations = lastCopies.locations();
        this.lastCopies = lastCopies;
        this.retries = new Retries<>(
                number -> "open or remove the replica of " + RaftGroupIds.dataName(number), groups.time()::nanoTime);
        this.sweeps = new Retry("delete the logs that no data group has", groups.time()::nanoTime);
    }

    /**
     * The version of the placement that the node has carried out, by the name of each data group with a replica here.
     */
    public Map<String, Long> placed() {
        return placed;
    }

    /** Carries out the placement that this node knows. Blocks on disks. */
    public void run() {
        var done = new HashMap<String, Long>();
        for (var placement : placements()) {
            retries.runIfDue(placement.group(), () -> {
                var member = groups.data(placement.group());
                if (member.isPresent() && isObsolete(member.get(), placement) && !hasLastCopy(member.get())) {
                    leave(member.get());
                } else if (placement.has(node.nodeId())
                        && member.filter(RaftReplica::isStopped).isEmpty()) {
                    done.put(
                            member.isPresent()
                                    ? member.get().name()
                                    : open(placement).name(),
                            placement.version());
                }
            });
        }
        placed = Map.copyOf(done);
        sweeps.runIfDue(groups.replicas()::sweep);
        deleteRemoved();
    }

    /**
     * Deletes the Raft logs of removed replicas once they can't be the last copy. A Raft log may contain records that
     * were never applied.
     */
    private void deleteRemoved() {
        if (hasRemoved && lastCopies.of(null) == RecoveryNeed.SPARE) {
            hasRemoved = false;
            try {
                directories.deleteRemoved();
            } catch (IOException e) {
                LOG.atWarn().setCause(e).log("Could not delete the Raft logs of removed replicas; the next start does");
            }
        }
    }

    /** The placements of all data groups in use, and of the retired ones that still have a replica here. */
    private List<DataGroupPlacement> placements() {
        var all = groups.image().control().placement();
        return Stream.concat(
                        groups.data().stream().flatMap(member -> all.group(member.number()).stream()),
                        all.groups().stream())
                .distinct()
                .toList();
    }

    private DataGroupMember open(DataGroupPlacement placement) throws IOException {
        int number = placement.group();
        // This node may be an initial voter only if it never had a replica of the group. Otherwise it may have voted
        // before, and would now vote with an empty log.
        boolean isInitial = hosted.isFirst(number)
                && placement.initialVoters().stream().anyMatch(voter -> voter.id() == node.nodeId());
        hosted.opening(number);
        directories.create(number, isInitial ? placement.initialVoters() : List.of());
        hosted.opened(number);
        var replica = replicas.create(number);
        node.add(replica.states());
        var member = groups.add(replica);
        if (member.leads()) {
            // This node was elected before the replica was added to its Raft groups.
            member.becameLeader();
        }
        LOG.atInfo().addKeyValue("group", member.name()).log("This node has a replica of another data group");
        return member;
    }

    /**
     * Whether this node's replica of a data group should be deleted. A replica that is in the placement is kept even if
     * it is not a member yet, because the leader will add it. If that replica has stopped, it can't be added any more,
     * so it is deleted and opened again. Any other replica is deleted once the group has committed a configuration
     * without it.
     */
    private boolean isObsolete(DataGroupMember member, DataGroupPlacement placement) {
        int number = member.number();
        if (member.isMember()) {
            admitted.add(number);
        }
        if (placement.isRetired() || member.isRemoved()) {
            return true;
        }
        if (placement.has(node.nodeId()) && !member.isStopped()) {
            cancelledNanos.remove(number);
            return false;
        }
        long now = groups.time().nanoTime();
        return (admitted.contains(number) || now - cancelledNanos.computeIfAbsent(number, _ -> now) > CANCEL_NANOS)
                && locations
                        .reports()
                        .of(number)
                        .map(LeaderReports.Report::committed)
                        .filter(committed -> MemberSteps.isExcluded(node.nodeId(), member.configuration(), committed))
                        .isPresent();
    }

    /**
     * Whether a replica may hold the last copy of a partition that belongs to another data group, which has no leader.
     * That data group has taken the partition over while this node missed the handover, or got it back by a recovery of
     * the metadata. If it has lost its majority, its recovery needs these records.
     */
    private boolean hasLastCopy(DataGroupMember member) {
        var image = groups.image();
        return !member.isRemoved()
                && member.machine()
                        .image()
                        .partitions()
                        .anyMatch(id -> image.groupOf(id)
                                .filter(next -> next != member.number())
                                .flatMap(next -> image.control().placed(next))
                                .filter(next -> next.has(node.nodeId())
                                        && (next.isAbandoned()
                                                || locations
                                                        .leader(next.group())
                                                        .isEmpty()))
                                .filter(next -> groups.data(next.group())
                                        .filter(here -> supersedes(here, member, id))
                                        .isEmpty())
                                .isPresent());
    }

    /**
     * Whether {@code one} has a newer generation of a partition than {@code other}. If {@code other} has stopped, any
     * generation suffices, because a recovery can't read a stopped replica.
     */
    private static boolean supersedes(DataGroupMember one, DataGroupMember other, PartitionId id) {
        if (other.isStopped()) {
            return one.machine().image().has(id);
        }
        return DataGroupImage.newest(
                        List.of(one.machine().image(), other.machine().image()), id)
                .filter(newest -> newest.group() == one.number())
                .isPresent();
    }

    /** Removes this node's replica of a data group. The next sweep decides about its partition logs. */
    private void leave(DataGroupMember member) throws IOException {
        if (!member.machine().copies().end()) {
            // A copy is still running. The next run tries again, after it has ended.
            return;
        }
        int number = member.number();
        admitted.remove(number);
        cancelledNanos.remove(number);
        // Recorded first: otherwise a restart after the log was deleted would refuse to start without it.
        hosted.left(number);
        groups.remove(number);
        member.proposer().close();
        node.remove(member.id());
        hasRemoved = true;
        member.snapshotter().end();
        groups.replicas().leave(member.machine().image());
        directories.delete(number);
        LOG.atInfo().addKeyValue("group", member.name()).log("This node has removed its replica of a data group");
    }
}
