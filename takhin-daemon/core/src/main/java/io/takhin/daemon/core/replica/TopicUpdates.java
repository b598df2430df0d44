package io.takhin.daemon.core.replica;

import io.takhin.daemon.core.metadata.DeletionPause;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataIndex;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Computes the commands that bring the topics of a data group in line with the metadata. Pure. */
public final class TopicUpdates {

    private TopicUpdates() {}

    /**
     * Returns the commands that open or update the topics that a data group lacks, and drop the group's topics that the
     * metadata at an index does not have. During a {@link DeletionPause} the group keeps all its partitions.
     *
     * @param release a release that supports the metadata's feature level, null if unknown
     */
    public static List<DataCommand> missing(
            MetadataImage metadata, long logIndex, DataGroupImage group, @Nullable String release) {
        long metadataIndex = MetadataIndex.of(metadata, logIndex);
        var commands = new ArrayList<DataCommand>();
        if (group.featureLevel() < metadata.featureLevel()) {
            commands.add(new DataCommand.RaiseFeatureLevel(metadata.featureLevel(), release));
        }
        boolean paused = DeletionPause.isIn(metadata);
        var step = metadata.control().placement().handoverStep();
        for (var topic : metadata.topics()) {
            if (paused
                    && group.topic(topic.id())
                            .filter(placed -> placed.topic().partitionCount() > topic.partitionCount())
                            .isPresent()) {
                continue;
            }
            // A data group that has released all its partitions of a topic gets the update too, so that it forgets
            // them.
            boolean concerned =
                    group.topic(topic.id()).isPresent() || topic.groups().contains(group.group());
            // Topics in the current handover step are skipped: the target group must not lose the partitions that it
            // has adopted.
            if (concerned && (step == null || !step.has(topic)) && group.accepts(topic, metadataIndex)) {
                commands.add(new DataCommand.PlaceTopic(topic, metadataIndex));
            }
        }
        for (var placed : group.topics()) {
            var id = placed.topic().id();
            if (!paused
                    && placed.metadataIndex() <= metadataIndex
                    && metadata.topic(id).isEmpty()) {
                commands.add(new DataCommand.DropTopic(id, metadataIndex));
            }
        }
        return commands;
    }
}
