package io.takhin.daemon.admin;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.port.Partitions;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;

/**
 * Looks up the leader and replicas of many partitions for one reply: once for each data group where
 * {@link Partitions#regularTopics} allows it, and otherwise for each partition. Not thread-safe.
 *
 * @param <T> the result of a lookup; its other fields, such as offsets and the leader epoch, may belong to another
 *     partition
 */
public final class ByDataGroup<T> {

    private final Predicate<TopicState> isRegular;
    private final Function<PartitionId, T> lookup;
    private final Map<Integer, T> known = new HashMap<>();

    /** Uses a lookup in a backend. */
    public ByDataGroup(Partitions backend, Function<PartitionId, T> lookup) {
        this.isRegular = backend.regularTopics();
        this.lookup = lookup;
    }

    /** The results for a topic, by partition number. */
    public IntFunction<T> of(TopicState topic) {
        IntFunction<T> own = number -> lookup.apply(topic.partition(number));
        return isRegular.test(topic)
                ? number -> known.computeIfAbsent(topic.groups().get(number), _ -> own.apply(number))
                : own;
    }
}
