package io.takhin.common.admin.topic;

import io.takhin.common.json.Doc;
import java.util.Map;

/** Method topic.defaults. */
public final class TopicDefaults {

    private TopicDefaults() {}

    @Doc("No parameters.")
    public record Request() {}

    @Doc("The topic defaults of the cluster.")
    public record Reply(
            @Doc("The defaults that replace those of Kafka, by topic config name.")
            Map<String, String> configs) {}
}
