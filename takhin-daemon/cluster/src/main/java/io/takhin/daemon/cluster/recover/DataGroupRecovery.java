package io.takhin.daemon.cluster.recover;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.cluster.group.MetadataClient;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.placement.PlacementDriver;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.metadata.Membership;
import io.takhin.daemon.core.metadata.MembershipChange;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.NodeAddress;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The steps of a recovery that need the metadata's quorum. A new data group on the survivor takes over the partitions
 * of a lost one, as in a split. The old group is never used again, so lost nodes that return can't continue it with
 * another history. Blocks the caller.
 */
public record DataGroupRecovery(
        RaftGroups groups,
        MetadataClient metadata,
        PlacementDriver driver,
        DataGroupLocations locations,
        InstantSource clock) {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /** The name of the membership change that removes the lost nodes. */
    private static final String CHANGE = "recover";

    /** Whether the lost nodes are being removed. */
    boolean isRemoving() {
        var change = metadata.control().change();
        return change != null && change.what().equals(CHANGE);
    }

    /**
     * Begins to remove nodes without moving their replicas first. Fails while another change is in progress, or if
     * {@code lastChange}, the id of the last change before the survey, is outdated.
     */
    void remove(List<Integer> nodes, String lastChange) {
        metadata.refresh(TIMEOUT);
        var control = metadata.control();
        if (control.change() != null) {
            throw TakhinException.of(
                    ErrorCode.CONFLICT,
                    "waiting for the end of " + control.change().what());
        }
        if (!control.last().equals(lastChange)) {
            throw TakhinException.of(ErrorCode.CONFLICT, "the members have changed; planning again");
        }
        var _ = cancelEmptyingOfSurvivors(nodes);
        // Clear the emptied mark of the lost nodes. Otherwise a node that returns would assume that its records had
        // been copied to other nodes.
        nodes.stream()
                .filter(metadata.control()::isEmptied)
                .forEach(node -> metadata.command(new MetadataCommand.DrainNode(node, true, false), TIMEOUT));
        var before = groups.metadata().membership();
        var steps = new ArrayList<Membership>();
        nodes.forEach(node -> steps.add((steps.isEmpty() ? before : steps.getLast()).without(node)));
        var change = new MembershipChange(UUID.randomUUID().toString(), CHANGE, steps, 0, before, before, false, 0);
        metadata.command(new MetadataCommand.StartChange(change, control.last()), TIMEOUT);
    }

    /**
     * Cancels the emptying of survivors, because it relied on nodes that have been lost. Returns whether any survivor
     * was being emptied.
     */
    private boolean cancelEmptyingOfSurvivors(List<Integer> lost) {
        var emptied = groups.metadata().membership().voters().stream()
                .map(NodeAddress::id)
                .filter(id -> metadata.control().isEmptied(id) && !lost.contains(id))
                .toList();
        emptied.forEach(id -> metadata.command(new MetadataCommand.DrainNode(id, false, false), TIMEOUT));
        return !emptied.isEmpty();
    }

    /**
     * Begins to replace a data group, unless its placement has changed since the survey. Returns whether anything was
     * changed.
     */
    boolean replace(RecoveryPlanner.Lost lost) {
        metadata.refresh(TIMEOUT);
        var image = metadata.image();
        var placement = lost.group().placement();
        int number = placement.group();
        if (!image.control().placed(number).equals(Optional.of(placement))
                || RecoveryAnswers.partitionCount(image, number) != lost.group().partitions()) {
            return false;
        }
        if (cancelEmptyingOfSurvivors(List.of())) {
            return true;
        }
        var next = driver.planner(image)
                .replacement(placement, lost.survivor())
                .orElseThrow(() -> TakhinException.of(ErrorCode.NO_LEADER, "no node can get a new data group now"));

        metadata.command(
                new MetadataCommand.ReplaceGroup(
                        next,
                        Math.max(lost.term(), locations.of(number).term()),
                        lost.survivor().isEmpty(),
                        clock.millis()),
                TIMEOUT);
        return true;
    }
}
