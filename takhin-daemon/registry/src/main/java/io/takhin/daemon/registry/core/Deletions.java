package io.takhin.daemon.registry.core;

import io.takhin.daemon.registry.core.RegistryException.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Decides deletions. A soft deletion hides versions, but their ids keep their schemas; a permanent deletion needs a
 * soft one first. Refusals are {@link RegistryException}s.
 */
public record Deletions(RegistryImage image) {

    /** Deletes all versions and the settings of a subject, and returns the numbers of the versions. */
    public Decision<List<Integer>> subject(String subject, boolean permanent) {
        var all = image.existing(subject, true);
        image.requireWritable(subject);
        var live = image.versions(subject, false);
        if (permanent && !live.isEmpty()) {
            throw Code.SUBJECT_NOT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was not deleted first before being permanently deleted");
        }
        if (!permanent && live.isEmpty()) {
            throw Code.SUBJECT_SOFT_DELETED.because(
                    "Subject '" + subject + "' was soft deleted. Set permanent=true to delete permanently");
        }
        var versions = permanent ? all : live;
        requireUnreferenced(versions, permanent);
        var changes = new ArrayList<Change>(
                permanent
                        ? removal(versions)
                        : List.of(new Change.DeleteSubject(all.getLast().key())));
        if (!permanent) {
            changes.addAll(withoutSettings(subject));
        }
        return new Decision<>(
                changes,
                versions.stream().map(version -> version.key().number()).toList());
    }

    /** Deletes a version and returns its number. The subject's settings go with its last version. */
    public Decision<Integer> version(VersionId key, boolean permanent) {
        var version = image.existing(key, permanent || key.number() != VersionId.LATEST);
        image.requireWritable(key.subject());
        var name = "Subject '" + key.subject() + "' Version " + version.key().number();
        if (permanent && !version.deleted()) {
            throw Code.VERSION_NOT_SOFT_DELETED.because(
                    name + " was not deleted first before being permanently deleted");
        }
        if (!permanent && version.deleted()) {
            throw Code.VERSION_SOFT_DELETED.because(
                    name + " was soft deleted. Set permanent=true to delete permanently");
        }
        requireUnreferenced(List.of(version), permanent);
        var changes = new ArrayList<Change>(
                permanent ? removal(List.of(version)) : List.of(new Change.PutVersion(version.softDeleted())));
        if (!permanent && image.versions(key.subject(), false).size() == 1) {
            changes.addAll(withoutSettings(key.subject()));
        }
        return new Decision<>(changes, version.key().number());
    }

    /** Deletes versions of any subjects at once, permanently even without a soft deletion before. */
    public Decision<Boolean> versions(List<Version> versions, boolean permanent) {
        requireUnreferenced(versions, permanent);
        var changes = new ArrayList<Change>(
                permanent
                        ? removal(versions)
                        : versions.stream()
                                .map(version -> new Change.PutVersion(version.softDeleted()))
                                .toList());
        var after = image.with(changes);
        for (var subject : versions.stream()
                .map(version -> version.key().subject())
                .distinct()
                .toList()) {
            image.requireWritable(subject);
            if (after.versions(subject, false).isEmpty()
                    && !image.versions(subject, false).isEmpty()) {
                changes.addAll(withoutSettings(subject));
            }
        }
        return new Decision<>(changes, !changes.isEmpty());
    }

    /** A soft-deleted referrer prevents a permanent deletion, because its id must keep its meaning. */
    private void requireUnreferenced(List<Version> versions, boolean permanent) {
        var keys = keys(versions);
        for (var version : versions) {
            var referrer = image.referrers(version.key())
                    .filter(other -> !keys.contains(other.key()) && (permanent || !other.deleted()))
                    .findFirst();
            if (referrer.isPresent()) {
                throw Code.REFERENCED.because(
                        "One or more references exist to " + version.key().text() + ": first delete "
                                + referrer.get().key().text() + (permanent ? " permanently." : "."));
            }
        }
    }

    private List<Change> removal(List<Version> versions) {
        var keys = keys(versions);
        var changes = new ArrayList<Change>();
        for (var version : versions) {
            if (image.uses(version.id()).allMatch(use -> keys.contains(use.key()))) {
                changes.add(new Change.Retire(version.id(), version.source().fingerprint()));
            }
            changes.add(new Change.RemoveVersion(version.key()));
        }
        return changes;
    }

    private static Set<VersionId> keys(List<Version> versions) {
        return versions.stream().map(Version::key).collect(Collectors.toSet());
    }

    private List<Change> withoutSettings(String subject) {
        var changes = new ArrayList<Change>();
        image.ownConfig(subject).ifPresent(_ -> changes.add(new Change.SetConfig(subject, null)));
        image.ownMode(subject).ifPresent(_ -> changes.add(new Change.SetMode(subject, null)));
        return changes;
    }
}
