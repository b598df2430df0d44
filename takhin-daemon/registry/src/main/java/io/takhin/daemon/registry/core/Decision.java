package io.takhin.daemon.registry.core;

import java.util.List;
import java.util.function.Function;

/**
 * An accepted request.
 *
 * @param changes what to append, all or nothing; empty if the state is as requested already
 * @param result valid once the changes are appended
 */
public record Decision<T>(List<Change> changes, T result) {

    /** Copies the list. */
    public Decision {
        changes = List.copyOf(changes);
    }

    /** The same changes with another form of the result. */
    public <R> Decision<R> map(Function<T, R> mapper) {
        return new Decision<>(changes, mapper.apply(result));
    }
}
