package io.takhin.daemon.registry.api;

import io.takhin.daemon.registry.core.Decision;
import io.takhin.daemon.registry.core.History;
import io.takhin.daemon.registry.core.ParsedSchemas;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryImage;
import java.util.Optional;
import java.util.function.Function;

/**
 * The state of the registry, as its APIs use it. Thread-safe. Methods block for a limited time, and then throw a
 * {@link RegistryException}.
 */
public interface RegistryStore {

    /** The state if it is not known to be outdated. Does not block, and may lack the changes of the last second. */
    Optional<RegistryImage> recent();

    /** The state with every change that any node has acknowledged before the call. */
    RegistryImage current();

    /** Runs a function on the thread that parses schemas. */
    <T> T parsing(Function<ParsedSchemas, T> work);

    /** Decides a request; may be called again with a later state. */
    @FunctionalInterface
    interface Decider<T> {
        /** Returns the changes, or throws a refusal. */
        Decision<T> decide(RegistryImage image, History history);
    }

    /** Decides a request on the current state. Returns when the changes are durable, and directly follow that state. */
    default <T> Decision<T> change(Decider<T> decider) {
        return change(decider, false);
    }

    /** The same, but a dry run appends nothing. */
    <T> Decision<T> change(Decider<T> decider, boolean dryRun);
}
