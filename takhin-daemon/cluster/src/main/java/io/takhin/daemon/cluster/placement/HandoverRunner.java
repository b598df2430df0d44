package io.takhin.daemon.cluster.placement;

import io.takhin.daemon.core.metadata.DataGroupPlacement;
import io.takhin.daemon.core.metadata.HandoverStep;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataIndex;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Carries out the {@link HandoverStep} that is stored in the metadata: it hands over some partitions from one data
 * group, the source, to another, the target. Both groups are on the same nodes, so no record is copied. The target
 * continues the same partition logs, and only their offsets and producer state are transferred. The metadata leader
 * runs these steps:
 *
 * <p>The source prepares by opening all partitions of the topics ({@code PlaceTopic}) and taking a snapshot, which
 * syncs most records while appends continue. Then, first, it commits {@code Release}. From that entry on it refuses
 * appends to the partitions, and its reply has their final state. Second, a majority of the source takes a snapshot
 * that includes the release. That syncs the partition logs, which is needed because the target's Raft log will not
 * contain the earlier records. Third, the target is raised to the cluster's feature level and commits {@code Adopt}
 * with that state, omitting topics that have been deleted meanwhile, and a majority of it takes a snapshot too, because
 * only then is it certain that these nodes have all records. Last, the caller proposes {@code EndHandoverStep}, which
 * directs clients to the target and lets the source forget the partitions.
 *
 * <p>A large handover step has a {@code Release} and an {@code Adopt} for each of its {@link HandoverStep#parts}.
 *
 * <p>So at most one of the groups accepts appends to a partition at any time, and every acknowledged record is durable
 * on a majority throughout. Between the release and the last step, clients get retriable errors for these partitions.
 * Every step is idempotent and harmless if it comes late. After a failure, this node or the next metadata leader simply
 * repeats the whole handover.
 *
 * <p>The same steps replace a data group that has permanently lost its majority, in which case acknowledged records may
 * be lost. Such a source can't commit a release, so the state is taken from its surviving replica instead. Transactions
 * that are open in that state are marked as in doubt, because some of their records or their markers may be among the
 * lost ones. A partition that the survivor has in none of its replicas continues empty: all of its records are lost.
 * Lost nodes may return meanwhile, so the source acknowledges nothing once it is abandoned, and the survivor applies
 * nothing after its state was taken.
 *
 * @param groups sends requests to the data groups
 */
public record HandoverRunner(DataGroups groups) {

    /** Requests to data groups. They block, and throw if the outcome is unknown. */
    public interface DataGroups {

        /** Commits a command in a data group. */
        CommandReply command(int group, DataCommand command) throws IOException;

        /**
         * Waits until a majority of a data group has a snapshot that includes an entry. With index -1, the snapshots
         * must include what each replica has applied now.
         */
        void awaitSnapshot(int group, long index) throws IOException;

        /** Waits until a majority of the nodes of a data group has applied the metadata up to an index. */
        void awaitMetadata(int group, long index) throws IOException;

        /**
         * Returns the state of a data group that has lost its majority, as the surviving node has it after applying its
         * whole log, committed or not, and taking a snapshot.
         */
        DataGroupImage survivorState(int group, int node) throws IOException;

        /**
         * Returns the state of another data group from a node's snapshot; empty if the node has none. A new snapshot is
         * taken if possible, and is required if that data group is abandoned too.
         */
        default Optional<DataGroupImage> snapshotState(int group, int node) throws IOException {
            return Optional.empty();
        }
    }

    /**
     * Transfers the state of the partitions, and returns the command that completes the handover step. The caller must
     * propose it to the metadata group.
     *
     * @param metadata the metadata image at {@code logIndex}, which contains this handover step
     */
    public MetadataCommand run(HandoverStep step, MetadataImage metadata, long logIndex) throws IOException {
        long metadataIndex = MetadataIndex.of(metadata, logIndex);
        var source = metadata.control().placed(step.from()).orElseThrow();
        var states = source.isAbandoned()
                ? recoveredStates(source, step, metadata)
                : releasedStates(step, metadata, logIndex);
        // A new data group has no feature level yet, and must not continue the partitions at a lower one.
        groups.command(step.to(), new DataCommand.RaiseFeatureLevel(metadata.featureLevel(), null));
        long index = -1;
        for (var part : states) {
            var adopted = part.stream()
                    .flatMap(state -> metadata.topic(state.topic().id()).stream()
                            .map(topic -> new DataSnapshot.Topic(
                                    step.handedOver(topic, MetadataIndex.range(metadata)),
                                    metadataIndex,
                                    state.partitions())))
                    .toList();
            index = groups.command(
                            step.to(),
                            new DataCommand.Adopt(
                                    adopted,
                                    source.isAbandoned() ? source.nodes().getFirst() : null))
                    .index();
        }
        // The source forgets the partitions after this step, so a majority of the target must have their records.
        groups.awaitSnapshot(step.to(), index);
        return new MetadataCommand.EndHandoverStep(step);
    }

    /**
     * The state of the partitions on the survivor of a data group that has lost its majority. Each partition is taken
     * from the survivor's replica that has its newest generation: the survivor may have missed the handover to the lost
     * data group, and the recovered metadata may have missed a handover to another data group.
     */
    private List<List<DataSnapshot.Topic>> recoveredStates(
            DataGroupPlacement lost, HandoverStep step, MetadataImage metadata) throws IOException {
        // The recovery has left the survivor as the only node in the placement of the lost data group.
        int node = lost.nodes().getFirst();
        var found = DataGroupImage.empty(lost.group()).at(metadata.featureLevel());
        for (var topic : metadata.topicsOf(step)) {
            found = found.with(topic, 0);
        }

        // After a restart, a lost data group has applied nothing beyond its snapshot. Handovers go to data groups with
        // higher numbers, so in ascending order each data group finds the records that it has taken over.
        var replicas = new ArrayList<DataGroupImage>();
        for (int group = 0; group < metadata.dataGroups(); group++) {
            if (isSurvivor(node, group, metadata)) {
                replicas.add(groups.survivorState(group, node));
            } else if (group != step.to()) {
                groups.snapshotState(group, node).ifPresent(replicas::add);
            }
        }
        for (var partition : step.partitions().stream().filter(found::has).toList()) {
            var holder = DataGroupImage.newest(replicas, partition);
            if (holder.isPresent()) {
                var state = holder.get().partition(partition);
                found = found.with(partition, state.with(state.producers().inDoubt()));
            }
        }
        var recovered = found;
        return step.parts().stream()
                .map(part -> DataSnapshot.partitions(recovered, part))
                .toList();
    }

    private static boolean isSurvivor(int node, int group, MetadataImage metadata) {
        return metadata.control()
                .placed(group)
                .filter(placement -> placement.isAbandoned() && placement.has(node))
                .isPresent();
    }

    private List<List<DataSnapshot.Topic>> releasedStates(HandoverStep step, MetadataImage metadata, long logIndex)
            throws IOException {
        int source = step.from();
        // The source's nodes must have this handover step in their metadata. If the source survived a loss of the
        // metadata's quorum and the step did not, the partitions would stay released.
        groups.awaitMetadata(source, logIndex);
        // The source must have opened all partitions of these topics first. Otherwise it could open one after the
        // release, and append to it.
        for (var topic : metadata.topicsOf(step)) {
            groups.command(source, new DataCommand.PlaceTopic(topic, MetadataIndex.of(metadata, logIndex)));
        }
        // This snapshot syncs most of the records while appends continue, so that the snapshot after the release is
        // quick.
        groups.awaitSnapshot(source, -1);
        var states = new ArrayList<List<DataSnapshot.Topic>>();
        long index = -1;
        for (var part : step.parts()) {
            var reply = groups.command(source, new DataCommand.Release(part));
            states.add(Objects.requireNonNull(reply.released()));
            index = reply.index();
        }
        groups.awaitSnapshot(source, index);
        return states;
    }
}
