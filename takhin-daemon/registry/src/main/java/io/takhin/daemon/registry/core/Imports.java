package io.takhin.daemon.registry.core;

import io.takhin.daemon.registry.core.RegistryException.Code;
import java.util.List;

/**
 * Adds the state of another registry. Like a mirror of {@code _schemas}, it keeps each text as it is, even one that
 * this registry would refuse, because records carry its id. Refusals are {@link RegistryException}s.
 */
public record Imports(RegistryImage image) {

    /** The fingerprint of an id whose schema the other registry has deleted permanently. */
    private static final String UNKNOWN = "unknown";

    /** Adds a version, or soft-deletes it as the other registry has; returns whether the version is new. */
    public Decision<Boolean> version(Version wanted) {
        var holder = image.uses(wanted.id()).findFirst();
        boolean taken = holder.isPresent()
                ? !holder.get().source().equals(wanted.source())
                : image.retired(wanted.id())
                        .filter(known -> !known.equals(UNKNOWN)
                                && !known.equals(wanted.source().fingerprint()))
                        .isPresent();
        if (taken) {
            throw Code.INCOMPATIBLE.because(
                    "id " + wanted.id() + " is " + wanted.key().text() + " there, but another schema here: "
                            + holder.map(version -> version.key().text()).orElse("one that was deleted permanently"));
        }
        var known = image.find(wanted.key()).orElse(null);
        if (known != null && known.id() != wanted.id()) {
            throw Code.INCOMPATIBLE.because(
                    wanted.key().text() + " has id " + wanted.id() + " there, but id " + known.id() + " here");
        }
        if (known != null && (known.deleted() || !wanted.deleted())) {
            return new Decision<>(List.of(), false);
        }
        image.requireWritable(wanted.key().subject());
        return new Decision<>(List.of(new Change.PutVersion(wanted)), known == null);
    }

    /** Keeps new schemas from getting an id up to the highest one of the other registry. */
    public Decision<Boolean> reserve(int highestId) {
        boolean higher = highestId > image.maxId();
        return new Decision<>(higher ? List.of(new Change.Retire(highestId, UNKNOWN)) : List.of(), higher);
    }
}
