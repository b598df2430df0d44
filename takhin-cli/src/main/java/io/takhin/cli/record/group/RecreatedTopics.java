package io.takhin.cli.record.group;

import io.takhin.common.error.TakhinException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.UnaryOperator;

/**
 * Warns if a topic was deleted and created again while a member of a consumer group runs. Kafka's consumer keeps its
 * positions by the topic's name, so it skips the first offsets of the new topic. Used by one thread.
 */
final class RecreatedTopics {

    private static final long INTERVAL_NS = Duration.ofSeconds(5).toNanos();

    private final String group;
    private final Iterable<String> topics;
    private final UnaryOperator<String> currentId;
    private final Consumer<String> warn;
    private final LongSupplier clockNs;
    private final Map<String, String> ids = new HashMap<>();
    private long checkedNs;

    /**
     * Records the ids of the topics. {@code currentId} throws {@link TakhinException} if it can't find a topic's id.
     */
    RecreatedTopics(
            String group,
            Iterable<String> topics,
            UnaryOperator<String> currentId,
            Consumer<String> warn,
            LongSupplier clockNs) {
        this.group = group;
        this.topics = topics;
        this.currentId = currentId;
        this.warn = warn;
        this.clockNs = clockNs;
        check();
    }

    /** Checks the topics unless a check has ended within the last seconds, so slow checks leave time for polls. */
    void checkIfDue() {
        if (clockNs.getAsLong() - checkedNs >= INTERVAL_NS) {
            check();
        }
    }

    /** Warns once for each topic that has another id than at the last check. */
    void check() {
        for (var topic : topics) {
            try {
                var id = currentId.apply(topic);
                var earlier = ids.put(topic, id);
                if (earlier != null && !earlier.equals(id)) {
                    warn.accept("topic " + topic + " was deleted and created again, so consumer group " + group
                            + " may have skipped its first offsets; to read them, stop the members and run:"
                            + " takhin group seek " + group + " --to start --topic " + topic);
                }
            } catch (TakhinException e) {
                // The topic is missing or no node answers. The next check compares with the last known id.
            }
        }
        checkedNs = clockNs.getAsLong();
    }
}
