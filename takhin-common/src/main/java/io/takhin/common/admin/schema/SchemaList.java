package io.takhin.common.admin.schema;

import io.takhin.common.json.Doc;
import io.takhin.common.schema.Compatibility;
import io.takhin.common.schema.SchemaType;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Method schema.list. */
public final class SchemaList {

    private SchemaList() {}

    @Doc("Which subjects to list.")
    public record Request(
            @Doc("Whether to include subjects whose versions are all soft-deleted.")
            boolean deleted) {}

    @Doc("The subjects of the schema registry.")
    public record Reply(
            @Doc("Whether the answering node serves the registry. If not, the list is empty.")
            boolean enabled,

            @Doc("The level of subjects without one of their own.")
            Compatibility compatibility,

            @Doc("The subjects that the caller may read, by name.")
            List<Subject> subjects,

            @Doc("Whether there are subjects that the caller may not read.")
            boolean incomplete) {

        /** The reply of a node whose registry is off. */
        public static final Reply OFF = new Reply(false, Compatibility.BACKWARD, List.of(), false);
    }

    @Doc("A subject.")
    public record Subject(
            @Doc("Its name.") String name,
            @Doc("The language of its latest version.") SchemaType type,
            @Doc("The number of its latest version.") int version,
            @Doc("The id of its latest version.") int id,
            @Doc("How many versions it has.") int versions,

            @Doc("Its own compatibility level; absent if the global one applies.") @Nullable
            Compatibility compatibility,

            @Doc("Whether all its versions are soft-deleted.")
            boolean deleted) {}
}
