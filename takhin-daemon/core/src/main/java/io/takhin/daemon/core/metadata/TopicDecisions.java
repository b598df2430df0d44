package io.takhin.daemon.core.metadata;

import static io.takhin.daemon.core.Rejection.Reason.NOT_READY;
import static io.takhin.daemon.core.Rejection.Reason.UNKNOWN_TOPIC;

import io.takhin.common.model.TopicId;
import java.util.function.Function;

/** The preconditions of commands that change an existing topic. Pure. */
final class TopicDecisions {

    private TopicDecisions() {}

    /**
     * Decides a change of a topic, but rejects it while partitions of that topic are handed over to another data group.
     * The two groups could otherwise disagree about the topic.
     */
    static Decision ofStableTopic(MetadataImage image, TopicId id, Function<TopicState, Decision> decide) {
        var step = image.control().placement().handoverStep();
        return ofTopic(
                image,
                id,
                topic -> step != null && step.has(topic)
                        ? Decision.reject(
                                NOT_READY, "partitions of topic " + topic.name() + " are being moved; try again")
                        : decide.apply(topic));
    }

    /** Decides a change of a topic, but rejects it if there is no such topic. */
    static Decision ofTopic(MetadataImage image, TopicId id, Function<TopicState, Decision> decide) {
        return image.topic(id).map(decide).orElseGet(() -> Decision.reject(UNKNOWN_TOPIC, "no topic has the id " + id));
    }
}
