package io.takhin.common.admin.schema;

import io.takhin.common.admin.ChangeReport;
import io.takhin.common.admin.topic.Change;
import io.takhin.common.json.Doc;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaVersion;
import java.util.List;
import java.util.Map;

/** Method schema.import. */
public final class SchemaImport {

    private SchemaImport() {}

    @Doc("A part of another registry. Its texts are stored as they are, and its ids are kept.")
    public record Request(
            @Doc("Its versions, in any order.") List<SchemaVersion> versions,

            @Doc("Its levels by subject, the global one for the empty name. Those that are set here already are kept.")
            Map<String, Compatibility> levels,

            @Doc("The highest id that it has assigned; new ids here are higher.")
            int highestId,

            @Doc("Whether to check the request without changing anything.")
            boolean dryRun) {}

    @Doc("The result of an import.")
    public record Reply(
            @Doc("Whether anything was changed.") Change change,
            @Doc("Whether this was a dry run.") boolean dryRun,
            @Doc("The number of versions that were added.") int added,

            @Doc("The number of versions that this registry had already.")
            int known,

            @Doc("The differences from the other registry that remain.")
            List<String> differences)
            implements ChangeReport.WithKind {}
}
