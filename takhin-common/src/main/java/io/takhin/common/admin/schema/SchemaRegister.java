package io.takhin.common.admin.schema;

import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.json.Doc;
import io.takhin.common.schema.Compatibility;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.register. */
public final class SchemaRegister {

    private SchemaRegister() {}

    @Doc("Schemas to register: all of them, or none.")
    public record Request(
            @Doc("The schemas, each after those that it refers to.")
            List<Entry> entries,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun) {}

    @Doc("A schema, a compatibility level, or both.")
    public record Entry(
            @Doc("The subject; empty to set the global level.")
            String subject,

            @Doc("The schema; absent to set only the level.") @Nullable
            NewSchema schema,

            @Doc("The subject's level, which is set before the schema is checked; absent to keep it.") @Nullable
            Compatibility compatibility,

            @Doc("The number by which later entries refer to this version, whichever it gets; 0 for none.")
            int label) {}

    @Doc("The results.")
    public record Reply(
            @Doc("One for each entry, in order.") List<Result> results) {}

    @Doc("The result of registering a schema.")
    public record Result(
            @Doc("Created for a new version, changed if only the level is new.")
            Change change,

            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The subject.") String subject,

            @Doc("The version that has the schema; absent without a schema.") @Nullable
            Integer version,

            @Doc("The id of the schema; absent without a schema, and for a new version in a dry run.") @Nullable
            Integer id,

            @Doc("The subject's latest version afterwards; absent if it has none.") @Nullable
            Integer latest,

            @Doc("The level, if it was changed.") @Nullable Compatibility compatibility)
            implements ChangeReport.WithKind {}
}
