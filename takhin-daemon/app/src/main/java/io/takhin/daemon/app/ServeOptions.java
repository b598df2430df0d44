package io.takhin.daemon.app;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@code takhin serve}.
 *
 * @param config the configuration file, if there is one
 * @param dev whether to run a standalone node, with auto-creation and without a configuration file
 * @param flags the other flags, by name with their dashes: {@code --id}, {@code --data-dir}, {@code --kafka},
 *     {@code --admin}, {@code --raft}, {@code --initial-voters}; they override environment and file
 * @param environment the process's environment, of which {@code TAKHIN_*} is used
 * @param json whether to print the addresses as JSON
 */
public record ServeOptions(
        @Nullable Path config, boolean dev, Map<String, String> flags, Map<String, String> environment, boolean json) {

    /** Copies the maps. */
    public ServeOptions {
        flags = Map.copyOf(flags);
        environment = Map.copyOf(environment);
    }
}
