package io.takhin.common.admin.schema;

import io.takhin.common.admin.ChangeReport;
import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.delete. */
public final class SchemaDelete {

    private SchemaDelete() {}

    @Doc("Subjects or a version to delete: all of them, or none.")
    public record Request(
            @Doc("The subjects, in any order.") List<String> subjects,
            @Doc("The only version to delete; 0 for all.") int version,

            @Doc("Whether to remove the schemas, so that records with their ids can't be decoded any more.")
            boolean permanent,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun,

            @Doc("The versions that a dry run has listed; the request is refused if it would delete others. Absent"
                    + " for any.")
            @Nullable
            List<Deleted> confirmed) {}

    @Doc("The deleted versions.")
    public record Reply(
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("Whether they were deleted permanently.") boolean permanent,

            @Doc("The versions; empty if they were soft-deleted already.")
            List<Deleted> versions)
            implements ChangeReport {

        @Override
        public boolean changed() {
            return !versions.isEmpty();
        }
    }

    @Doc("A deleted version.")
    public record Deleted(
            @Doc("Its subject.") String subject,
            @Doc("Its number.") int version,
            @Doc("Its id.") int id) implements ChangeReport.Always {}
}
