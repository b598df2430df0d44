package io.takhin.daemon.cluster.topic;

import static io.takhin.daemon.cluster.group.AsyncOutcomes.whenDone;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.cluster.apply.DataGroup;
import io.takhin.daemon.cluster.group.DataGroupMember;
import io.takhin.daemon.cluster.group.RaftGroups;
import io.takhin.daemon.cluster.status.DataGroupLocations;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.metadata.PartitionMoves;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.TopicUpdates;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * Applies the metadata's topics to the data groups, which open and drop their partitions by their own commands. The
 * node that changes a topic updates the groups immediately. Each group's leader also checks periodically for missing
 * updates, because that node may have failed in between.
 *
 * @param version the version that this node runs
 */
public record TopicPlacement(RaftGroups groups, DataGroupLocations locations, String version) {

    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    /**
     * Opens a topic's partitions in all its groups, according to a metadata index; completes when this node's replicas
     * have them as well.
     */
    CompletableFuture<Outcome<Boolean>> place(TopicState topic, long logIndex, Duration timeout) {
        return propose(topic, new DataCommand.PlaceTopic(topic, MetadataIndex.of(groups.image(), logIndex)), timeout);
    }

    /** Drops a topic in all its groups. */
    CompletableFuture<Outcome<Boolean>> drop(TopicState topic, long logIndex, Duration timeout) {
        return propose(
                topic, new DataCommand.DropTopic(topic.id(), MetadataIndex.of(groups.image(), logIndex)), timeout);
    }

    private CompletableFuture<Outcome<Boolean>> propose(TopicState topic, DataCommand command, Duration timeout) {
        CompletableFuture<Outcome<Boolean>> all = CompletableFuture.completedFuture(Outcome.done(true));
        for (int group :
                topic.groups().stream().distinct().filter(this::canCommit).toList()) {
            var one = propose(group, command, timeout);
            all = all.thenCombine(one, (a, b) -> a instanceof Outcome.Done<Boolean> ? b : a);
        }
        return all;
    }

    /** Whether a reassignment to fewer nodes is in progress for a partition, and so can still be cancelled. */
    boolean mayReturnToMoreReplicas(MetadataImage image, PartitionId id) {
        var moves = new PartitionMoves(image);
        return moves.placement(id)
                .filter(group -> moves.requested(id)
                        .map(target -> !target.nodes().isEmpty() && target.replicas() < group.replicas())
                        .orElseGet(() -> group.reassignment() != null
                                && group.reassignment().before().size() > group.replicas()
                                && !locations.of(group.group()).members().equals(group.nodes())))
                .isPresent();
    }

    /**
     * Whether a data group can commit. A data group that has lost its majority is not waited for: it serves no client,
     * and is updated when it regains a majority.
     */
    private boolean canCommit(int number) {
        var location = locations.of(number);
        return groups.image()
                .control()
                .placed(number)
                .map(placement -> !placement.isAbandoned()
                        && (location.leader().isPresent()
                                || location.inSync().size() > location.members().size() / 2))
                .orElse(true);
    }

    private CompletableFuture<Outcome<Boolean>> propose(int number, DataCommand command, Duration timeout) {
        return locations
                .client(number)
                .command(DataGroup.toBytes(command), timeout)
                .thenCompose(whenDone(reply -> groups.serving(number)
                        .map(group -> group.states().appliedIndex().reached(reply.index()))
                        .orElseGet(() -> CompletableFuture.completedFuture(null))
                        .thenApply(_ -> Outcome.done(true))));
    }

    /**
     * Proposes the commands that bring the topics of a data group that this node leads in line with this node's
     * metadata.
     *
     * @return whether the data group was already up to date
     */
    public boolean reconcile(DataGroupMember group) {
        var metadata = groups.metadata().machine().newest();
        var commands = TopicUpdates.missing(
                metadata.image(), metadata.index(), group.machine().image(), version);

        // Outdated metadata may still have a topic that the data group has dropped, which would be re-created without
        // its records.
        if (MetadataIndex.of(metadata.image(), metadata.index())
                < group.machine().droppedMetadataIndex()) {
            return false;
        }

        // A failed command is proposed again by the next run.
        commands.forEach(command -> {
            var _ = group.client().command(DataGroup.toBytes(command), TIMEOUT);
        });
        return commands.isEmpty();
    }
}
