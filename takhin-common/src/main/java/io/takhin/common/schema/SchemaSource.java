package io.takhin.common.schema;

import java.util.List;
import java.util.Optional;

/**
 * A schema registry. Methods block, and throw a {@link io.takhin.common.error.TakhinException}: with NOT_FOUND if the
 * registry does not have the schema. Used by one thread.
 */
public interface SchemaSource {

    /** A version with this schema. A registry may not say its subject and its number. */
    SchemaVersion schema(SchemaId id);

    /** A version by its number, which may be soft-deleted, or the {@link SchemaVersion#LATEST} that is not. */
    SchemaVersion version(String subject, int number);

    /** Another registry, whose schemas can be imported. */
    interface Remote extends SchemaSource {

        /** The names of all subjects, including the soft-deleted ones. */
        List<String> subjects();

        /** All versions of a subject, including the soft-deleted ones. */
        List<SchemaVersion> versions(String subject);

        /** The level that a subject has itself, or the global one for an empty name. */
        Optional<Compatibility> compatibility(String subject);

        /** The highest id that the registry has assigned, as it reports it with a known one; 0 if it does not. */
        int highestId(int known);
    }
}
