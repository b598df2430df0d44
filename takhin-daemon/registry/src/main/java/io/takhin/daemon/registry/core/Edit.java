package io.takhin.daemon.registry.core;

import java.util.ArrayList;
import java.util.List;

/** Several decisions as one: each is made on the state after those before it. Used by one thread. */
public final class Edit {

    private final List<Change> changes = new ArrayList<>();
    private RegistryImage image;

    public Edit(RegistryImage image) {
        this.image = image;
    }

    /** The state after the decisions so far. */
    public RegistryImage image() {
        return image;
    }

    /** Adds a decision on {@link #image}, and returns its result. */
    public <T> T add(Decision<T> decision) {
        changes.addAll(decision.changes());
        image = image.with(decision.changes());
        return decision.result();
    }

    /** Whether any decision has changed something. */
    public boolean changes() {
        return !changes.isEmpty();
    }

    /** All changes, with a result. */
    public <T> Decision<T> decision(T result) {
        return new Decision<>(changes, result);
    }
}
