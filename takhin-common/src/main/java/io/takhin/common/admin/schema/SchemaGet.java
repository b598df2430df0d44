package io.takhin.common.admin.schema;

import io.takhin.common.json.Doc;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaVersion;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.get. */
public final class SchemaGet {

    private SchemaGet() {}

    @Doc("A version of a subject, or the schema with an id.")
    public record Request(
            @Doc("The subject; absent with an id.") @Nullable
            String subject,

            @Doc("The version, which may be soft-deleted; 0 for the latest that is not.")
            int version,

            @Doc("The id or the GUID; absent with a subject.") @Nullable
            String id,

            @Doc("Whether to indent Avro and JSON Schema, instead of returning the stored text.")
            boolean indented) {}

    @Doc("A schema.")
    public record Reply(
            @Doc("The version; for an id, the first one that the caller may read.")
            SchemaVersion version,

            @Doc("The compatibility level that applies to its subject.")
            Compatibility compatibility,

            @Doc("The versions of its subject that are not deleted, in ascending order.")
            List<Integer> versions) {}
}
