package io.takhin.daemon.cluster.placement;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.node.RaftGroupIds;
import io.takhin.daemon.cluster.propose.Peers;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.cluster.status.MemberMonitor;
import io.takhin.daemon.cluster.status.NodeStatus;
import io.takhin.daemon.core.metadata.ClusterControl;
import io.takhin.daemon.core.metadata.ClusterPlacement;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.NodeAddress;
import io.takhin.daemon.core.placement.DataGroupState;
import io.takhin.daemon.core.placement.PlacementMove;
import io.takhin.daemon.core.placement.PlacementNode;
import io.takhin.daemon.core.placement.PlacementNode.State;
import io.takhin.daemon.core.placement.PlacementPlanner;
import io.takhin.daemon.core.placement.ReplicaOutlook;
import io.takhin.daemon.core.placement.ReplicaSet;
import io.takhin.daemon.retry.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Runs the {@link PlacementPlanner} on the metadata leader. It gives the planner this node's view of the nodes and data
 * groups, proposes the resulting commands, and lets the {@link HandoverRunner} carry out the steps of a split.
 */
public final class PlacementDriver {

    private static final Logger LOG = LoggerFactory.getLogger(PlacementDriver.class);

    private final RaftGroups groups;
    private final MemberMonitor monitor;
    private final DataGroupLocations locations;
    private final MetadataClient metadata;
    private final HandoverRunner handovers;
    private final Duration replaceAfter;
    private final long steadyMs;
    private final Supplier<NodeStatus> own;
    private final Retries<ClusterPlacement> retries;

    /**
     * Places the groups of a node's cluster.
     *
     * @param replaceAfter how long a node is unreachable before its replicas are re-created on others
     * @param steady how long a node that was unreachable must have been back before records are copied to it
     * @param own the status that this node reports
     */
    public PlacementDriver(
            RaftGroups groups,
            MemberMonitor monitor,
            DataGroupLocations locations,
            MetadataClient metadata,
            RaftGroupIds ids,
            Peers peers,
            Duration replaceAfter,
            Duration steady,
            Supplier<NodeStatus> own) {
        this.handovers = new HandoverRunner(new HandoverRequests(locations, groups, ids, peers));
        this.groups = groups;
        this.monitor = monitor;
        this.locations = locations;
        this.metadata = metadata;
        this.replaceAfter = replaceAfter;
        this.steadyMs = steady.toMillis();
        this.own = own;
        this.retries = new Retries<>(_ -> "hand over partitions to another data group", groups.time()::nanoTime);
    }

    /** Takes all steps that are possible now, while this node leads the metadata group. Blocks meanwhile. */
    public void run() {
        var before = ClusterPlacement.NONE;
        while (groups.metadata().leads() && !metadata.control().placement().equals(before)) {
            before = metadata.control().placement();
            move(planner(metadata.image()).nextMoves());
            planner(metadata.image()).nextCommand().ifPresent(this::propose);
            runHandoverStep();
        }
    }

    private void move(List<PlacementMove> moves) {
        for (var move : moves) {
            LOG.atInfo()
                    .addKeyValue("group", RaftGroupIds.dataName(move.before().group()))
                    .addKeyValue("from", move.before().nodes())
                    .addKeyValue("to", move.nodes())
                    .addKeyValue("reason", move.reason())
                    .log("A data group is moved");
        }
        if (!moves.isEmpty()) {
            metadata.propose(new MetadataCommand.PlaceGroups(
                    moves.stream().map(PlacementMove::after).toList()));
        }
    }

    private void propose(MetadataCommand command) {
        switch (command) {
            case MetadataCommand.RetireGroup retire ->
                LOG.atInfo()
                        .addKeyValue("group", RaftGroupIds.dataName(retire.group()))
                        .log("A data group without partitions is retired");
            case MetadataCommand.StartRequestedMove(var next) ->
                LOG.atInfo()
                        .addKeyValue("group", RaftGroupIds.dataName(next.group()))
                        .addKeyValue("to", next.nodes())
                        .addKeyValue("reason", "requested")
                        .log("A data group is moved");
            default -> {
                // Splits and merges are logged by their steps.
            }
        }
        metadata.propose(command);
    }

    private void runHandoverStep() {
        var now = groups.metadata().machine().newest();
        var placement = now.image().control().placement();
        var step = placement.handoverStep();
        // Any other placement, such as that of a recovery, is tried at once.
        retries.retainIf(placement::equals);
        if (step == null || !(retries.isDue(placement) || monitor.anyJustReturned())) {
            return;
        }
        try {
            metadata.propose(handovers.run(step, now.image(), now.index()));
            LOG.atInfo()
                    .addKeyValue("from", RaftGroupIds.dataName(step.from()))
                    .addKeyValue("to", RaftGroupIds.dataName(step.to()))
                    .addKeyValue("partitions", step.partitions().size())
                    .log("Partitions changed their data group");
        } catch (IOException e) {
            retries.failed(placement, e, Level.INFO);
        }
    }

    /** The outlook for this metadata, and the nodes and groups as they are now. Does not block. */
    public ReplicaOutlook outlook(MetadataImage image) {

        return new ReplicaOutlook(
                image.control().placed().stream()
                        .map(placement -> ReplicaSet.of(
                                placement,
                                locations.of(placement.group()).members(),
                                monitor::alive,
                                id -> groups.metadata().membership().member(id).isPresent()))
                        .toList(),
                number -> image.partitionsIn(number) > 0,
                number -> locations.of(number).leader().stream().anyMatch(monitor::alive),
                nodes(image),
                () -> planner(image).laterMoves());
    }

    private List<PlacementNode> nodes(MetadataImage image) {
        return groups.metadata().membership().voters().stream()
                .map(voter -> node(voter, image.control()))
                .toList();
    }

    /** A planner for this metadata, and the nodes and groups as they are now. Does not block. */
    public PlacementPlanner planner(MetadataImage image) {
        return new PlacementPlanner(image, nodes(image), this::groupState);
    }

    private DataGroupState groupState(int number) {
        var location = locations.of(number);
        return new DataGroupState(
                location.leader().stream().anyMatch(monitor::alive),
                location.leader().isPresent() ? location.term() : -1,
                location.members(),
                locations.load(number),
                location.members().size() == 1
                        && hasDamagedLog(location.members().getFirst()));
    }

    private Optional<NodeStatus> status(int id) {
        return id == groups.metadata().nodeId() ? Optional.of(own.get()) : monitor.status(id);
    }

    private boolean hasDamagedLog(int id) {
        return status(id).stream()
                .flatMap(status -> status.condition().problems().stream())
                .anyMatch(problem -> problem.is(Problem.LOG_DAMAGED));
    }

    private PlacementNode node(NodeAddress voter, ClusterControl control) {
        int id = voter.id();
        var status = status(id);
        return new PlacementNode(
                voter,
                status.map(NodeStatus::rack).orElse(""),
                state(id, control.isEmptied(id)),
                status.map(NodeStatus::spareBytes).orElse(0L));
    }

    private State state(int id, boolean emptied) {
        if (emptied) {
            return monitor.alive(id) ? State.EMPTIED : State.EMPTIED_UNREACHABLE;
        }
        if (!monitor.alive(id)) {
            return monitor.silentMs(id) > replaceAfter.toMillis() ? State.LOST : State.UNREACHABLE;
        }
        return (!monitor.hasReturned(id) || monitor.steadyMs(id) >= steadyMs) && monitor.canLead(id)
                ? State.USABLE
                : State.STARTING;
    }
}
