package io.takhin.daemon.cluster.placement;

import io.takhin.common.admin.cluster.ClusterRecoverGroup;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.RecordJson;
import io.takhin.common.model.TopicNames;
import io.takhin.daemon.cluster.apply.ReplicaQuery;
import io.takhin.daemon.cluster.apply.ReplicaQuery.LogEnd;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.LostEntries;
import io.takhin.daemon.cluster.group.MetadataLease;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.membership.MemberMonitor;
import io.takhin.daemon.cluster.membership.MetadataClient;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.placement.SurvivingLogs;
import io.takhin.raft.RaftMember;
import io.takhin.raft.peer.PeerNotReadyException;
import io.takhin.raft.peer.UnknownRaftGroupException;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ExecutionException;

/**
 * Recovers the partitions of a data group that has permanently lost its majority. It inspects the Raft logs of all
 * reachable members, refuses if they can still elect a leader, and otherwise chooses the survivor with the most
 * up-to-date log. A new data group on that node then takes over the partitions, as in a split. The old group is never
 * used again, so lost nodes that return can't continue it with another history. Records that only the lost nodes had
 * are lost. Blocks the caller.
 */
public record DataGroupRecovery(
        RaftGroups groups,
        MemberMonitor monitor,
        MetadataClient metadata,
        PlacementDriver driver,
        RaftGroupIds ids,
        Peers peers,
        InstantSource clock,
        LostEntries lostEntries) {

    private static final long HANDOVER_STEP_NANOS = 5_000_000_000L;

    /** A node may have renewed its lease this much later than it last answered this node, which polls it. */
    private static final Duration POLL_MARGIN = Duration.ofSeconds(1);

    /** Recovers a group, and waits until the new one serves its partitions. */
    public ClusterRecoverGroup.Reply recover(ClusterRecoverGroup.Request request, Duration timeout) {
        long deadline = groups.time().nanoTime() + timeout.toNanos();
        metadata.refresh(timeout);
        if (!request.dryRun()) {
            awaitExpiredLeases(request.group(), deadline);
        }
        awaitOtherHandoverStep(request.group(), deadline);
        var image = metadata.image();
        var lost = image.control().placed().stream()
                .filter(placement -> RaftGroupIds.dataName(placement.group()).equals(request.group()))
                .findFirst()
                .orElseThrow(() -> notFound(image, request.group()));
        var survivor = survivor(lost, request);
        var next = driver.planner(image)
                .replacement(lost, survivor)
                .orElseThrow(() -> TakhinException.of(ErrorCode.REFUSED, "no node can get a new data group now"));
        if (!request.dryRun()) {
            boolean hasTransactions = image.topic(TopicNames.TRANSACTION_STATE)
                    .filter(topic -> topic.groups().contains(lost.group()))
                    .isPresent();
            metadata.command(
                    new MetadataCommand.ReplaceGroup(
                            next, survivor.isEmpty() ? true : null, hasTransactions ? clock.millis() : null),
                    timeout);
            awaitComplete(next.group(), deadline);
        }
        return new ClusterRecoverGroup.Reply(
                request.dryRun(),
                request.group(),
                survivor.map(String::valueOf).orElse(null),
                RaftGroupIds.dataName(next.group()),
                image.partitionsIn(lost.group()));
    }

    /**
     * Waits until the unreachable nodes acknowledge no records of a data group any more, in case they still run and
     * have clients; see {@link MetadataLease}. A refused connection does not prove a crash, since it may come from a
     * firewall.
     */
    private void awaitExpiredLeases(String group, long deadline) {
        long leftMs = metadata.control().placed().stream()
                .filter(placement -> RaftGroupIds.dataName(placement.group()).equals(group))
                // A node that the data group is moving away from is still a member of it.
                .flatMap(_ -> groups.metadata().members().stream().map(RaftMember::id))
                .filter(node -> !monitor.alive(node))
                .mapToLong(node -> groups.lease().duration().plus(POLL_MARGIN).toMillis() - monitor.silentMs(node))
                .max()
                .orElse(0);
        if (leftMs <= 0) {
            return;
        }
        long end = groups.time().nanoTime() + leftMs * 1_000_000;
        if (end - deadline > 0) {
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "the unreachable nodes of " + group + " may accept records for "
                                    + Math.ceilDiv(leftMs, 1000) + " s more")
                    .withHint("try again then, or allow more time with --timeout");
        }
        var _ = groups.signals().await(Optional::empty, end);
    }

    /** Only one handover step runs at a time. One of data groups that have their leaders ends within seconds. */
    private void awaitOtherHandoverStep(String group, long deadline) {
        long end = Math.min(deadline, groups.time().nanoTime() + HANDOVER_STEP_NANOS);
        var _ = groups.signals()
                .await(
                        () -> {
                            var running = metadata.control().placement().handoverStep();
                            return Optional.of(true)
                                    .filter(_ -> running == null
                                            || RaftGroupIds.dataName(running.from())
                                                    .equals(group)
                                            || RaftGroupIds.dataName(running.to())
                                                    .equals(group));
                        },
                        end);
    }

    private static TakhinException notFound(MetadataImage image, String name) {
        return image.control().placed().stream()
                .filter(child -> child.parent() != null
                        && RaftGroupIds.dataName(child.parent()).equals(name))
                .findFirst()
                .map(child -> TakhinException.of(
                                ErrorCode.CONFLICT,
                                name + " is already being recovered into " + RaftGroupIds.dataName(child.group())
                                        + " on node " + child.nodes().getFirst())
                        .withHint("if that node is lost as well, run takhin recover group "
                                + RaftGroupIds.dataName(child.group())))
                .orElseGet(() -> TakhinException.of(
                                ErrorCode.NOT_FOUND, "there is no data group " + name + " on some of the nodes")
                        .withHint("takhin health names those that have lost their majority"));
    }

    /**
     * Returns the node whose log is continued. Empty if no node has the records and the operator has accepted their
     * loss.
     */
    private Optional<Integer> survivor(DataGroupPlacement lost, ClusterRecoverGroup.Request request) {
        var logs = logs(lost.group());
        if (logs.hasMajority()) {
            throw TakhinException.of(
                    ErrorCode.REFUSED,
                    logs.present() + " of " + logs.voters().size() + " nodes with " + request.group()
                            + " are reachable: they elect a leader by themselves");
        }
        // The group that this one was taking partitions from may have other survivors.
        var best = logs.best()
                .or(() -> Optional.ofNullable(lost.parent())
                        .flatMap(parent -> logs(parent).best()));
        if (best.isEmpty() && !Boolean.TRUE.equals(request.allowEmpty())) {
            var unreachable = groups.metadata().members().stream()
                    .map(RaftMember::id)
                    .filter(node -> !monitor.alive(node))
                    .sorted()
                    .toList();
            var placed =
                    lost.nodes().stream().filter(node -> !monitor.alive(node)).toList();
            var wanted = placed.isEmpty() ? unreachable : placed;
            throw new TakhinException(AdminError.of(
                            ErrorCode.REFUSED, "no reachable node has the records of " + request.group())
                    .withHint(
                            (wanted.isEmpty() ? "" : "start one of the nodes " + wanted + "; if their disks are lost, ")
                                    + "--allow-empty lets its partitions restart at offset 0"));
        }
        return best.map(SurvivingLogs.Log::node);
    }

    private SurvivingLogs logs(int group) {
        return new SurvivingLogs(groups.metadata().members().stream()
                .filter(member -> monitor.alive(member.id()))
                .flatMap(member -> query(group, member).stream())
                .toList());
    }

    /**
     * Inspects a member's log; empty if it has no replica. A member that does not reply fails the recovery, because it
     * may have entries that the others lack.
     */
    private Optional<SurvivingLogs.Log> query(int group, RaftMember member) {
        try {
            var answer = HandoverRequests.get(
                    peers.time(), peers.query(ids.data(group), member, new ReplicaQuery.InspectLog(false)));
            var end = RecordJson.read(answer, LogEnd.class, RecordJson.Unknown.IGNORE);
            return Optional.of(new SurvivingLogs.Log(
                    member.id(), end.term(), end.index(), end.voters(), end.complete(), end.blocked()));
        } catch (IOException e) {
            // The node has no replica, or has a new directory and waits to be admitted.
            if (e.getCause() instanceof ExecutionException failed
                    && (failed.getCause() instanceof UnknownRaftGroupException
                            || failed.getCause() instanceof PeerNotReadyException)) {
                return Optional.empty();
            }
            throw TakhinException.of(
                            ErrorCode.REFUSED,
                            "node " + member.id() + " did not report its log of " + RaftGroupIds.dataName(group) + ": "
                                    + e.getMessage(),
                            e)
                    .withHint("try again; to continue without its records, stop that node");
        }
    }

    /** Reports the end of this node's log of a data group. Blocks. */
    public byte[] answer(DataGroupMember group, ReplicaQuery.InspectLog query) throws IOException {
        if (query.apply()) {
            if (metadata.control()
                    .placed(group.number())
                    .filter(DataGroupPlacement::isGivenUp)
                    .isEmpty()) {
                throw new IOException(group.name() + " is still in use");
            }
            group.states().applyUncommitted();
        }
        var end = group.states().logEnd();
        var voters = group.electingVoters().nodes();
        return RecordJson.toBytes(new LogEnd(
                end.term(),
                end.index(),
                voters,
                group.machine().isComplete(),
                lostEntries.blocked().contains(group.name())));
    }

    private void awaitComplete(int group, long deadline) {
        if (groups.signals()
                .await(() -> metadata.control().placed(group).filter(placement -> placement.parent() == null), deadline)
                .isEmpty()) {
            throw new TakhinException(new AdminError(
                    ErrorCode.DEADLINE,
                    "the partitions are still moving to " + RaftGroupIds.dataName(group),
                    true,
                    Applied.YES,
                    "the cluster continues by itself: see takhin health"));
        }
    }
}
