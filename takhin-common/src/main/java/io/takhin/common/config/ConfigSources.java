package io.takhin.common.config;

import java.nio.file.Path;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources of a configuration. Later ones override earlier ones: defaults, {@code --dev}, file, environment, flags.
 *
 * @param dev whether the defaults of {@code --dev} apply
 * @param flags flags by name with their dashes, of those in {@link #FLAGS}
 * @param environment all variables; {@code TAKHIN_*} of a section are read
 */
public record ConfigSources(
        @Nullable Path file, boolean dev, Map<String, String> flags, Map<String, String> environment) {

    /** The key that each flag sets. */
    public static final Map<String, String> FLAGS = Map.of(
            "--id", "node.id",
            "--data-dir", "node.dataDir",
            "--kafka", "kafka.listen",
            "--admin", "admin.listen",
            "--raft", "raft.listen",
            "--initial-voters", "raft.initialVoters",
            "--cluster-key-file", "security.clusterKeyFile",
            "--join-file", "security.joinFile",
            "--insecure", "security.insecure");

    /** Keys that a flag sets to true in addition: only nodes of a cluster have a Raft listener. */
    static final Map<String, String> TURNED_ON = Map.of("--raft", "raft.enabled");

    /** Copies the maps. */
    public ConfigSources {
        flags = Map.copyOf(flags);
        environment = Map.copyOf(environment);
    }
}
