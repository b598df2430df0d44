package io.takhin.common.admin.topic;

import io.takhin.common.admin.ChangeReport;
import io.takhin.common.json.Doc;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Method topic.set-defaults. */
public final class TopicSetDefaults {

    private TopicSetDefaults() {}

    @Doc("The topic defaults to set and to reset.")
    public record Request(
            @Doc("Defaults to set, by topic config name.") Map<String, String> set,
            @Doc("Defaults to reset to those of Kafka.") List<String> remove,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun) {}

    @Doc("The changed topic defaults.")
    public record Reply(
            @Doc("changed or unchanged.") Change change,
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The changed defaults, by name.") List<TopicAlter.Difference> configs,

            @Doc("Says so if the retention was changed although the continuous backup could not store the last"
                    + " records.")
            @Nullable
            String warning)
            implements ChangeReport.WithKind {}
}
