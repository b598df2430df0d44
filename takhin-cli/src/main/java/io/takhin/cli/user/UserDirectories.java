package io.takhin.cli.user;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;

/**
 * Locations of the user's files by the XDG base directory specification. A location is empty if neither its variable
 * nor HOME is an absolute path; the directories may not exist.
 */
public record UserDirectories(Map<String, String> env) {

    /** Settings. */
    public Optional<Path> config() {
        return directory("XDG_CONFIG_HOME", ".config");
    }

    /** Data that can be deleted at any time. */
    public Optional<Path> cache() {
        return directory("XDG_CACHE_HOME", ".cache");
    }

    /** Data that should persist but is not a setting. */
    public Optional<Path> state() {
        return directory("XDG_STATE_HOME", ".local/state");
    }

    private Optional<Path> directory(String variable, String atHome) {
        var set = env.getOrDefault(variable, "");
        if (set.startsWith("/")) {
            return Optional.of(Path.of(set, "takhin"));
        }
        var home = env.getOrDefault("HOME", "");
        return home.startsWith("/") ? Optional.of(Path.of(home, atHome, "takhin")) : Optional.empty();
    }
}
