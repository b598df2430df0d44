package io.takhin.daemon.admin;

import io.takhin.daemon.core.metadata.TopicState;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Partitions for a message, by topic: {@code 3 partitions, events-2 orders-0,4}. Not thread-safe. */
final class PartitionNames {

    private static final int NAMED_MAX = 10;

    private final StringBuilder text = new StringBuilder();
    private final Set<String> topics = new LinkedHashSet<>();
    private int count;
    private int named;

    /** Adds a partition. Those of one topic must follow each other. */
    void add(TopicState next, int number) {
        count++;
        if (named < NAMED_MAX) {
            text.append(topics.add(next.name()) ? " " + next.name() + "-" : ",").append(number);
            named++;
        }
    }

    /** The topics that {@link #toString} names. */
    List<String> topics() {
        return List.copyOf(topics);
    }

    int count() {
        return count;
    }

    @Override
    public String toString() {
        return (count == 1 ? "partition" : count + " partitions,")
                + text
                + (named == count ? "" : " and " + (count - named) + " more; takhin topic describe shows them");
    }
}
