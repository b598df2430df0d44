package io.takhin.daemon.port;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A change of a topic's configs.
 *
 * @param set new values, by name
 * @param remove names of configs to reset to their defaults
 * @param mirror the mirror that changes its topic, null for a client
 */
public record ConfigChange(
        Map<String, String> set,
        List<String> remove,
        @Nullable String mirror) {

    /** Copies the collections. */
    public ConfigChange {
        set = Map.copyOf(set);
        remove = List.copyOf(remove);
    }

    /** A change by a client. */
    public ConfigChange(Map<String, String> set, List<String> remove) {
        this(set, remove, null);
    }
}
