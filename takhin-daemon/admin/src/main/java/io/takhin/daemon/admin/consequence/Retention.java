package io.takhin.daemon.admin.consequence;

import java.util.HashMap;
import java.util.Map;

/**
 * The configs that decide which records of a topic are deleted.
 *
 * @param ms the age at which records are deleted, {@link #UNLIMITED} for none
 * @param bytes the size of a partition above which records are deleted, {@link #UNLIMITED} for none
 * @param compactionLagMs the age at which compaction deletes superseded records, {@link #UNLIMITED} for none
 */
record Retention(long ms, long bytes, long compactionLagMs) {
    static final long UNLIMITED = Long.MAX_VALUE;

    /** The retention of a topic for which these configs are set. All values must be valid. */
    static Retention of(Map<String, String> set) {
        // Kafka's defaults.
        var configs = new HashMap<>(Map.of("cleanup.policy", "delete", "retention.ms", "604800000"));
        configs.putAll(set);
        var policy = configs.getOrDefault("cleanup.policy", "");
        return new Retention(
                limit(policy.contains("delete"), configs.getOrDefault("retention.ms", "-1")),
                limit(policy.contains("delete"), configs.getOrDefault("retention.bytes", "-1")),
                limit(policy.contains("compact"), configs.getOrDefault("min.compaction.lag.ms", "0")));
    }

    private static long limit(boolean applies, String value) {
        long limit = Long.parseLong(value.trim());
        return applies && limit >= 0 ? limit : UNLIMITED;
    }

    /** The limits that are lower than the earlier ones; the others are {@link #UNLIMITED}. */
    Retention below(Retention earlier) {
        return new Retention(
                ms < earlier.ms ? ms : UNLIMITED,
                bytes < earlier.bytes ? bytes : UNLIMITED,
                compactionLagMs < earlier.compactionLagMs ? compactionLagMs : UNLIMITED);
    }

    boolean isUnlimited() {
        return ms == UNLIMITED && bytes == UNLIMITED && compactionLagMs == UNLIMITED;
    }
}
