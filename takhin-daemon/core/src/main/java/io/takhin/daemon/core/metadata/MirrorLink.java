package io.takhin.daemon.core.metadata;

import io.takhin.daemon.core.Rejection;

/**
 * Marks a topic as the copy of a topic in another cluster. Only its mirror writes to it, until it is promoted.
 *
 * @param mirror the name of the mirror
 * @param sourceTopicId the topic's id at the source, which changes if it is deleted and created again there
 */
public record MirrorLink(String mirror, String sourceTopicId) {

    /** The link of a topic that a client restores from a backup. No mirror has this name. */
    public static final MirrorLink RESTORE = new MirrorLink("", "");

    /** The refusal of a change that only the mirror may make to a topic. */
    public Rejection refusal(String topic) {
        if (equals(RESTORE)) {
            return new Rejection(
                    Rejection.Reason.POLICY_VIOLATION,
                    "topic " + topic
                            + " is being restored; if that was interrupted, delete the topic and restore it again");
        }
        return new Rejection(
                Rejection.Reason.POLICY_VIOLATION,
                "topic " + topic + " is read-only while mirror " + mirror
                        + " copies it; end that with: takhin mirror promote " + mirror + " " + topic);
    }
}
