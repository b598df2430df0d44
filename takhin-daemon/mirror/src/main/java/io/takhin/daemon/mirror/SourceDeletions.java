package io.takhin.daemon.mirror;

import io.takhin.daemon.core.metadata.TopicState;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.protocol.Errors;

/**
 * Finds the mirrored topics that were deleted at the source. Pure.
 *
 * <p>That a topic is missing from one answer proves nothing: the mirror's user may have lost a permission, or the
 * broker may have old metadata. So a topic counts as deleted only if every broker, asked for it by name, says that it
 * does not exist or that it has another id. If that holds for all topics of the mirror, the source has more likely lost
 * its disks, which is what a standby is for, and none counts as deleted. The mirror must not create copies meanwhile,
 * since the first new topic would count as one that the source has kept.
 */
final class SourceDeletions {

    /** Asks every broker of the source for some topics. */
    @FunctionalInterface
    interface Brokers {
        List<SourceLayout> layouts(List<String> topics) throws IOException;
    }

    private SourceDeletions() {}

    /**
     * Whether the source may have lost all its data: some topics are missing, and no remaining topic proves by its id
     * that the data was kept.
     */
    static boolean mayHaveLostAll(List<TopicState> copies, SourceLayout layout) {
        return !copies.stream().allMatch(layout::hasSourceOf)
                && copies.stream().noneMatch(copy -> layout.hasSourceOf(copy) && SourceLayout.knowsSourceId(copy));
    }

    /**
     * The copies whose source topic was deleted.
     *
     * @param layout all topics of the source, as one broker has them
     * @throws IOException if a broker does not answer, or the source {@link #mayHaveLostAll}
     */
    static List<TopicState> among(List<TopicState> copies, SourceLayout layout, Brokers brokers) throws IOException {
        var missing = copies.stream().filter(copy -> !layout.hasSourceOf(copy)).toList();
        if (missing.isEmpty()) {
            return missing;
        }
        if (mayHaveLostAll(copies, layout)) {
            throw new IOException("the source shows none of the mirrored topics with its id, so no copy is deleted or"
                    + " created; promote the missing topics with --force, or delete them here");
        }
        var answers = brokers.layouts(missing.stream().map(TopicState::name).toList());
        return missing.stream()
                .filter(copy -> !answers.isEmpty() && answers.stream().allMatch(answer -> denies(answer, copy)))
                .toList();
    }

    private static boolean denies(SourceLayout answer, TopicState copy) {
        return answer.topics().containsKey(copy.name())
                ? !answer.hasSourceOf(copy)
                : answer.errors().get(copy.name()) == Errors.UNKNOWN_TOPIC_OR_PARTITION;
    }
}
