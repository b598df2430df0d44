package io.takhin.daemon.registry.core;

import io.takhin.common.schema.Compatibility;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a subject or of the registry. A null member is inherited.
 *
 * @param normalize whether schemas are normalized even if the request does not ask for it
 */
public record Config(
        @Nullable Compatibility level, @Nullable Boolean normalize) {

    static final Config DEFAULT = new Config(Compatibility.BACKWARD, null);
    static final Config EMPTY = new Config(null, null);

    Config orElse(Config other) {
        return new Config(level == null ? other.level : level, normalize == null ? other.normalize : normalize);
    }
}
