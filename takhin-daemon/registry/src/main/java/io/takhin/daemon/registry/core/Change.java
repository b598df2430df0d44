package io.takhin.daemon.registry.core;

import org.jspecify.annotations.Nullable;

/** A record of {@code _schemas}. The subject of a global setting is {@link RegistryImage#GLOBAL}. */
public sealed interface Change {

    /** Adds or replaces a version. */
    record PutVersion(Version version) implements Change {}

    /** Deletes a version permanently. */
    record RemoveVersion(VersionId key) implements Change {}

    /** Soft-deletes all versions of a subject up to one. */
    record DeleteSubject(VersionId last) implements Change {}

    /** Removes the soft-deleted versions of a subject, or of all. Only other registries write this. */
    record ClearSubject(String subject) implements Change {}

    /** Replaces settings; null removes them. */
    record SetConfig(String subject, @Nullable Config config) implements Change {}

    /** Replaces a mode; null removes it. */
    record SetMode(String subject, @Nullable Mode mode) implements Change {}

    /** Keeps the id of a permanently deleted schema from being used for another schema. */
    record Retire(int id, String fingerprint) implements Change {}

    /** Notes the {@link History} in which ids were last assigned. */
    record SetHistory(String name) implements Change {}
}
