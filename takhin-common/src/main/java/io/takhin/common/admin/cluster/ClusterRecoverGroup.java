package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

/** Method cluster.recover-group. */
public final class ClusterRecoverGroup {

    private ClusterRecoverGroup() {}

    @Doc("A data group that has permanently lost its majority.")
    public record Request(
            @Doc("Its name, such as data-3.") String group,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun,

            @Doc("Whether its partitions restart at offset 0, without records, if no reachable node has them.")
            @Nullable
            Boolean allowEmpty) {}

    @Doc("The group that continues.")
    public record Reply(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The lost group.") String group,

            @Doc("The id of the node whose data it continues with; absent if it begins without records.") @Nullable
            String node,

            @Doc("The name of the new group.") String replacement,
            @Doc("The number of partitions.") int partitions) {}
}
