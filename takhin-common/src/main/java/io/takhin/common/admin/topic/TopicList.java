package io.takhin.common.admin.topic;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Doc;
import java.util.List;
import java.util.function.Predicate;

/** Method topic.list. */
public final class TopicList {

    private TopicList() {}

    @Doc("Which topics to list.")
    public record Request(
            @Doc("Whether to include internal topics.") boolean internal) {}

    /**
     * The topics, by name.
     *
     * @param incomplete whether there are topics that the caller may not see
     */
    @Doc("The topics, by name.")
    public record Reply(
            @Doc("The topics that the caller may see, by name.")
            List<TopicSummary> topics,

            @Doc("Whether there are topics that the caller may not see.")
            boolean incomplete) {

        public Reply(List<TopicSummary> topics) {
            this(topics, false);
        }

        /** This list with only the topics that a caller may see. */
        public Reply filter(Predicate<TopicSummary> visible) {
            var seen = topics.stream().filter(visible).toList();
            return new Reply(seen, seen.size() < topics.size());
        }

        /**
         * The topics of a complete list.
         *
         * @param purpose what needs all topics, as the subject of a sentence: "an export"
         * @throws TakhinException with UNAUTHORIZED if the caller may not see all topics
         */
        public List<TopicSummary> all(String purpose) {
            if (incomplete) {
                throw TakhinException.of(
                                ErrorCode.UNAUTHORIZED, purpose + " needs all topics, and you may not see some of them")
                        .withHint("use a login that may describe and read all topics");
            }
            return topics;
        }
    }
}
