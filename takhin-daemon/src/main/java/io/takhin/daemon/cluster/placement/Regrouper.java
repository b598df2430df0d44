package io.takhin.daemon.cluster.placement;

import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.Regrouping;
import io.takhin.daemon.core.replica.CommandReply;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.DataSnapshot;
import java.io.IOException;
import java.util.List;
import java.util.Objects;

/**
 * Carries out the {@link Regrouping} in the metadata. No record is copied: the first data group releases the
 * partitions, and the second one continues their logs. They accept no records for a moment meanwhile. Each step can be
 * repeated, also late and by a node that no longer leads the metadata group.
 *
 * @param groups reaches the data groups
 */
public record Regrouper(DataGroups groups) {

    /** Requests to data groups. They block, and throw if the outcome is unknown. */
    public interface DataGroups {

        /** Commits a command in a group. */
        CommandReply command(int group, DataCommand command) throws IOException;

        /** Waits until the snapshots of a majority include an entry; with -1, what they have applied. */
        void awaitSnapshot(int group, long index) throws IOException;

        /** The state of a group that has lost its majority, after a node has applied and stored all of its log. */
        DataGroupImage remainder(int group, int node) throws IOException;
    }

    /**
     * Moves the state of the partitions, and returns the command that directs clients to their next group.
     *
     * @param metadata the metadata at {@code metadataIndex}, which has this regrouping
     */
    public MetadataCommand run(Regrouping regrouping, MetadataImage metadata, long metadataIndex) throws IOException {
        var from = metadata.control().placed(regrouping.from()).orElseThrow();
        var states = from.isGivenUp()
                ? DataSnapshot.partitions(
                        groups.remainder(from.group(), from.nodes().getFirst()), regrouping.partitions())
                : released(regrouping, metadata, metadataIndex);
        var adopted = states.stream()
                .flatMap(state -> metadata.topic(state.topic().id()).stream()
                        .map(topic ->
                                new DataSnapshot.Topic(regrouping.regrouped(topic), metadataIndex, state.partitions())))
                .toList();
        // A new data group has no feature level yet, and must not continue the partitions at a lower one.
        groups.command(regrouping.to(), new DataCommand.RaiseFeatureLevel(metadata.featureLevel(), null));
        var reply = groups.command(regrouping.to(), new DataCommand.Adopt(adopted));
        // The first group forgets the partitions afterwards, and a node discards logs that no snapshot names.
        groups.awaitSnapshot(regrouping.to(), reply.index());
        return new MetadataCommand.EndRegrouping(regrouping);
    }

    private List<DataSnapshot.Topic> released(Regrouping regrouping, MetadataImage metadata, long metadataIndex)
            throws IOException {
        int from = regrouping.from();
        // Otherwise the group could open a new partition after the release, and append to it.
        for (var topic : regrouping.topics(metadata)) {
            groups.command(from, new DataCommand.PlaceTopic(topic, metadataIndex));
        }
        // Most of the records are on disk before appends stop, so that the second snapshot is quick.
        groups.awaitSnapshot(from, -1);
        var reply = groups.command(from, new DataCommand.Release(regrouping.partitions()));
        groups.awaitSnapshot(from, reply.index());
        return Objects.requireNonNull(reply.released());
    }
}
