package io.takhin.common.admin.schema;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.diff. */
public final class SchemaDiff {

    private SchemaDiff() {}

    @Doc("Two schemas of a subject.")
    public record Request(
            @Doc("The subject.") String subject,

            @Doc("The old version; 0 for the one before the new version, or with a schema for the latest.")
            int from,

            @Doc("The new version; 0 for the latest.") int to,

            @Doc("A schema that takes the place of the new version; absent for none.") @Nullable
            NewSchema schema) {}

    @Doc("The difference between two schemas, without their layout and the comments of Protobuf.")
    public record Reply(
            @Doc("The subject.") String subject,
            @Doc("The old version.") int from,

            @Doc("The new version; absent for a schema in the request.") @Nullable
            Integer to,

            @Doc("The hunks of a unified diff; empty if the schemas are equal.")
            List<String> lines,

            @Doc("Why the new schema can't read data of the old one; empty if it is backward compatible.")
            List<String> backward,

            @Doc("Why the old schema can't read data of the new one; empty if it is forward compatible.")
            List<String> forward) {}
}
