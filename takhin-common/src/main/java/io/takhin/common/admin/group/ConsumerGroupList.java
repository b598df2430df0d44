package io.takhin.common.admin.group;

import io.takhin.common.json.Doc;
import java.util.List;

/** Method group.list. */
public final class ConsumerGroupList {

    private ConsumerGroupList() {}

    @Doc("No parameters.")
    public record Request() {}

    @Doc("The consumer groups, by name.")
    public record Reply(
            @Doc("The consumer groups, by name.") List<ConsumerGroupSummary> groups) {}
}
