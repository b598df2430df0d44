package io.takhin.daemon.kafka.group;

import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.config.ConfigDef;

/**
 * How long a share group waits before it delivers a record again. Kafka has no such configs.
 *
 * @param firstMs the time before the second delivery; 0 for none
 * @param maxMs the limit up to which that time doubles with each further delivery
 */
public record RedeliveryBackoff(long firstMs, long maxMs) {
    static final String FIRST = "share.redelivery.backoff.ms";
    static final String MAX = "share.redelivery.backoff.max.ms";

    /** The documentation of the configs, by name. */
    public static final Map<String, String> CONFIGS = Map.of(
            FIRST, "How long a record that was released, or whose lock has expired, is not delivered again.",
            MAX, "The limit up to which the back-off doubles with each delivery. By default it does not grow.");

    private static final long LIMIT_MS = Duration.ofDays(1).toMillis();
    private static final int DOUBLINGS_MAX = 30;

    /**
     * Reads the configs of a group.
     *
     * @throws org.apache.kafka.common.config.ConfigException if a value is invalid
     */
    static RedeliveryBackoff of(Map<String, String> configs) {
        long firstMs = number(configs, FIRST, 0, 0);
        return new RedeliveryBackoff(firstMs, number(configs, MAX, firstMs, firstMs));
    }

    private static long number(Map<String, String> configs, String name, long min, long otherwise) {
        var text = configs.get(name);
        if (text == null) {
            return otherwise;
        }
        long value = (Long) ConfigDef.parseType(name, text, ConfigDef.Type.LONG);
        ConfigDef.Range.between(min, LIMIT_MS).ensureValid(name, value);
        return value;
    }

    /** The time to wait after this many deliveries, at least one, in ms. */
    public long afterMs(int deliveries) {
        return Math.min(maxMs, firstMs << Math.min(deliveries - 1, DOUBLINGS_MAX));
    }
}
