package io.takhin.common.config;

import java.util.List;
import java.util.Optional;

/** The keys that an earlier release had. They are refused like all unknown keys, but with their replacement. */
final class RemovedKeys {

    /**
     * One key.
     *
     * @param names a regular expression for its paths and its variables
     */
    private record Removed(String names, String advice) {}

    private static final List<Removed> ALL = List.of(new Removed(
            "kafka\\.(listeners\\.[^.]+\\.)?saslUsersFile|TAKHIN_KAFKA_(LISTENERS_.+_)?SASL_USERS_FILE",
            "create the file's users with takhin user create, and then delete the key"));

    private RemovedKeys() {}

    /** What to do instead of setting this path or variable; empty if no release had it. */
    static Optional<String> advice(String name) {
        return ALL.stream()
                .filter(removed -> name.matches(removed.names))
                .map(removed -> "this key was removed: " + removed.advice)
                .findFirst();
    }
}
