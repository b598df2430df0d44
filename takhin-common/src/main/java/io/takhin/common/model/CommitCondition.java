package io.takhin.common.model;

import org.jspecify.annotations.Nullable;

/**
 * Ties an OffsetCommit to a topic id. Kafka's consumer takes offsets by the name of a topic, so a late commit would
 * otherwise apply to a new topic of that name. The condition is sent as the offset's metadata, and is not stored.
 */
public final class CommitCondition {

    private static final String PREFIX = "takhin.topic.id=";

    private CommitCondition() {}

    /** The metadata of an offset that is valid only in this topic. */
    public static String of(TopicId topic) {
        return PREFIX + topic;
    }

    /** Whether an offset with this metadata may be committed to a topic; true without a condition. */
    public static boolean allows(@Nullable String metadata, TopicId topic) {
        return !isCondition(metadata) || of(topic).equals(metadata);
    }

    /** Whether this metadata is a condition, and so must not be stored. */
    public static boolean isCondition(@Nullable String metadata) {
        return metadata != null && metadata.startsWith(PREFIX);
    }
}
