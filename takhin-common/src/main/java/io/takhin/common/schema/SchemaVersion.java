package io.takhin.common.schema;

import io.takhin.common.json.Doc;
import java.util.List;
import org.jspecify.annotations.Nullable;

@Doc("A version of a subject.")
public record SchemaVersion(
        @Doc("The subject.") String subject,
        @Doc("The number of the version, from 1.") int version,
        @Doc("The id that records carry.") int id,

        @Doc("The GUID that the headers of records can carry instead; absent if the registry has none.") @Nullable
        String guid,

        @Doc("The language.") SchemaType type,
        @Doc("The text of the schema.") String schema,
        @Doc("The schemas that it uses.") List<SchemaReference> references,
        @Doc("Whether the version is soft-deleted.") boolean deleted,

        @Doc("The JSON of Confluent's member metadata; absent without one.") @Nullable
        String metadata,

        @Doc("The JSON of Confluent's member ruleSet; absent without one.") @Nullable
        String ruleSet) {

    /** Stands for the highest version in requests. */
    public static final int LATEST = 0;

    /** Copies the list. */
    public SchemaVersion {
        references = List.copyOf(references);
    }
}
