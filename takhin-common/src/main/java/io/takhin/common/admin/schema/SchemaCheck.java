package io.takhin.common.admin.schema;

import io.takhin.common.json.Doc;
import io.takhin.common.schema.Compatibility;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.check. */
public final class SchemaCheck {

    private SchemaCheck() {}

    @Doc("A schema for a subject.")
    public record Request(
            @Doc("The subject.") String subject,
            @Doc("The schema.") NewSchema schema) {}

    @Doc("Whether the subject would accept a valid schema.")
    public record Reply(
            @Doc("The subject.") String subject,

            @Doc("Whether the schema meets the subject's level, or is one of its versions.")
            boolean compatible,

            @Doc("The compatibility level that applies.") Compatibility compatibility,

            @Doc("The subject's latest version; absent if it has none.") @Nullable
            Integer latest,

            @Doc("The version that equals the schema; absent if there is none.") @Nullable
            Integer version,

            @Doc("Each field that breaks a rule, up to 20.") List<String> problems) {}
}
