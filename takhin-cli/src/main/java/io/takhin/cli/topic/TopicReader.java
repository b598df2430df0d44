package io.takhin.cli.topic;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.topic.TopicDefinition;
import io.takhin.common.admin.topic.TopicDefinitions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Reads the definitions of many topics with few requests. */
public final class TopicReader {

    private TopicReader() {}

    /**
     * The definitions of these topics, without those that were deleted meanwhile.
     *
     * @param timeout the timeout of the next request
     */
    public static List<TopicDefinition> read(AdminClient client, List<String> names, Supplier<Duration> timeout) {
        var topics = new ArrayList<TopicDefinition>(names.size());
        for (int from = 0; from < names.size(); from += TopicDefinitions.TOPICS_MAX) {
            var some = names.subList(from, Math.min(from + TopicDefinitions.TOPICS_MAX, names.size()));
            topics.addAll(client.call(AdminMethods.TOPIC_DEFINITIONS, new TopicDefinitions.Request(some), timeout.get())
                    .topics());
        }
        return topics;
    }
}
