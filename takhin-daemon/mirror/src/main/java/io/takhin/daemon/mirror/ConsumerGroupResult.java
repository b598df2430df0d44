package io.takhin.daemon.mirror;

import org.jspecify.annotations.Nullable;

/**
 * The result of copying the committed offsets of a consumer group.
 *
 * @param state how serious the problem is
 * @param problem why the consumer group could repeat or skip records if it started here now, null if it would not
 */
record ConsumerGroupResult(
        String name, State state, @Nullable String problem) {

    /** The state of a consumer group's offsets, from the best to the worst. */
    enum State {
        /** All offsets are copied. The consumer group may still be running at the source. */
        FOLLOWED,
        /** The offsets in this cluster are not overwritten. */
        LOCAL,
        /** Some offsets can't be copied, or not yet. */
        INCOMPLETE,
        /** An offset in a topic that is about to be promoted is held back until earlier records are copied. */
        HELD,
        /** The offsets in this cluster are not overwritten, although some are older than at the source. */
        BEHIND,
        /** The consumer group has moved to this cluster, and lacks an offset that it has at the source. */
        MISSING,
        /** The offsets could not be read or written. */
        FAILED
    }
}
