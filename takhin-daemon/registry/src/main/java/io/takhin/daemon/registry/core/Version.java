package io.takhin.daemon.registry.core;

/**
 * A registered schema in one subject.
 *
 * @param id the id of the schema, which is the same in all its subjects
 * @param deleted whether the version is soft-deleted; its id then still has its schema
 */
public record Version(VersionId key, int id, String guid, Source source, boolean deleted) {

    Version softDeleted() {
        return new Version(key, id, guid, source, true);
    }
}
