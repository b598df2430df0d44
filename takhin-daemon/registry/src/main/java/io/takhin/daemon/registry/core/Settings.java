package io.takhin.daemon.registry.core;

import io.takhin.daemon.registry.core.RegistryException.Code;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides changes of the settings and the mode of a subject, or of {@link RegistryImage#GLOBAL}. Refusals are
 * {@link RegistryException}s.
 */
public record Settings(RegistryImage image) {

    /** Sets the members of a config that are not null, and returns them. */
    public Decision<Config> setConfig(String subject, Config config) {
        image.requireWritable(subject);
        var before = image.ownConfig(subject);
        var after = config.orElse(before.orElse(Config.EMPTY));
        return new Decision<>(
                before.equals(Optional.of(after)) ? List.of() : List.of(new Change.SetConfig(subject, after)), config);
    }

    /** Removes a config, and returns what applied before. */
    public Decision<Config> deleteConfig(String subject) {
        image.requireWritable(subject);
        return new Decision<>(
                removal(subject, image.ownConfig(subject), new Change.SetConfig(subject, null)), image.config(subject));
    }

    /** Sets a mode. Unless it is forced, an import begins only where no schemas exist. */
    public Decision<Mode> setMode(String subject, Mode mode, boolean force) {
        var affected = subject.equals(RegistryImage.GLOBAL) ? image.subjects().stream() : Stream.of(subject);
        if (mode == Mode.IMPORT
                && image.mode(subject) != Mode.IMPORT
                && !force
                && affected.anyMatch(name -> !image.versions(name, false).isEmpty())) {
            throw Code.NOT_PERMITTED.because("Cannot import since found existing subjects; add force=true to do so.");
        }
        return new Decision<>(
                image.ownMode(subject).equals(Optional.of(mode))
                        ? List.of()
                        : List.of(new Change.SetMode(subject, mode)),
                mode);
    }

    /** Removes a mode, and returns the one that applied before. */
    public Decision<Mode> deleteMode(String subject) {
        return new Decision<>(
                removal(subject, image.ownMode(subject), new Change.SetMode(subject, null)), image.mode(subject));
    }

    private static List<Change> removal(String subject, Optional<?> own, Change change) {
        if (own.isEmpty() && !subject.equals(RegistryImage.GLOBAL)) {
            throw Code.SUBJECT_NOT_FOUND.because("Subject '" + subject + "' not found.");
        }
        return own.isEmpty() ? List.of() : List.of(change);
    }
}
