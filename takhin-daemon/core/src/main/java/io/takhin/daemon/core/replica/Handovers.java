package io.takhin.daemon.core.replica;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Decides the commands with which partitions change their data group. Pure. */
final class Handovers {

    private Handovers() {}

    /** What an adoption changes. */
    record Adoption(DataGroupImage image, List<LogEffect> effects) {}

    /** Returns the image with the given partitions released. Partitions that it does not have are ignored. */
    static DataGroupImage release(DataGroupImage image, List<PartitionId> partitions) {
        var next = image;
        for (var partition : partitions) {
            if (next.has(partition)) {
                next = next.with(partition, next.partition(partition).released(true));
            }
        }
        return next;
    }

    /** Decides an adoption; empty if the generation or the leader epoch of a partition would not rise. */
    static Optional<Adoption> adopt(DataGroupImage image, int term, DataCommand.Adopt adopt) {
        var next = image;
        var effects = new ArrayList<LogEffect>();
        for (var adopted : adopt.topics()) {
            var topic = next.continued(adopted.topic());
            var before = next;
            if (before.topic(topic.id())
                    .filter(known -> known.metadataIndex() > adopted.metadataIndex())
                    .isPresent()) {
                // This is a delayed retry of an earlier Adopt. Its description of the topic is outdated, and would
                // remove the partitions that were adopted since.
                continue;
            }
            var missing = adopted.partitions().stream()
                    .filter(partition -> topic.groups().get(partition.partition()) == image.group()
                            && !before.has(topic.partition(partition.partition())))
                    .toList();
            if (missing.stream().anyMatch(partition -> fallsBack(topic, partition, term))) {
                return Optional.empty();
            }
            next = next.with(topic, adopted.metadataIndex());
            for (var partition : missing) {
                next = next.with(
                        topic.partition(partition.partition()),
                        partition.state().released(false));
            }
            effects.add(new LogEffect.Adopt(
                    topic,
                    missing.stream()
                            .map(partition -> topic.partition(partition.partition()))
                            .toList(),
                    adopt.survivor()));
            // The new description also opens partitions that are not adopted, if the topic has just gained partitions,
            // or was dropped while their logs are still there.
            if (next.partitionsOf(topic).filter(id -> !before.has(id)).count() > missing.size()) {
                effects.add(new LogEffect.Place(topic));
            }
        }
        return Optional.of(new Adoption(next, effects));
    }

    /** Whether a partition would not get a higher generation and leader epoch than those that it was released with. */
    private static boolean fallsBack(TopicState topic, DataSnapshot.Partition partition, int term) {
        var released = partition.releasedAt();
        var next = topic.generation(partition.partition());
        return released != null
                && (next.number() <= released.generation() || next.leaderEpoch(term) <= released.leaderEpoch());
    }
}
