package io.takhin.common.admin.cluster;

import io.takhin.common.json.Doc;
import org.jspecify.annotations.Nullable;

/** Method health.acknowledge. */
public final class HealthAcknowledge {

    private HealthAcknowledge() {}

    @Doc("What to acknowledge.")
    public record Request(
            @Doc("Whether to delete the records that the node's coordinators can't read as well. The state that was"
                    + " in use instead of them is lost.")
            @Nullable
            Boolean deleteUnreadable) {}

    @Doc("What the answering node no longer reports.")
    public record Reply(
            @Doc("The number of skipped log entries, repaired replicas, deleted records and recoveries; 0 if nothing"
                    + " has changed.")
            int entries) {}
}
