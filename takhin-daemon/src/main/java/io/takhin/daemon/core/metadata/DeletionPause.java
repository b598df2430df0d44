package io.takhin.daemon.core.metadata;

import java.util.List;
import java.util.Map;

/**
 * The time between a forced recovery and its acknowledgement by an operator. The metadata may have returned to an
 * earlier state, so no records are deleted because of it. The pause is stored like a config, so that it reaches all
 * nodes and outlasts restarts.
 */
public final class DeletionPause {

    /** Its key in {@link ClusterControl#configs}. */
    public static final String KEY = "recovery:";

    /** The name of the config whose removal ends it. */
    public static final String CONFIG = "unacknowledged";

    private DeletionPause() {}

    /** The command that begins it. */
    public static MetadataCommand begin() {
        return new MetadataCommand.AlterNodeConfigs(KEY, Map.of(CONFIG, ""), List.of());
    }

    /** Whether it has begun and not ended. */
    public static boolean isIn(MetadataImage image) {
        return image.control().configsOf(KEY).containsKey(CONFIG);
    }
}
