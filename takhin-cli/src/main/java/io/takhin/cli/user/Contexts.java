package io.takhin.cli.user;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * All contexts of a user.
 *
 * @param current name of the current context, if there is one
 * @param all the contexts, by name
 */
public record Contexts(@Nullable String current, List<Context> all) {

    /** No contexts. */
    public static final Contexts NONE = new Contexts(null, List.of());

    /** Sorts them by name. */
    public Contexts {
        all = all.stream().sorted(Comparator.comparing(Context::name)).toList();
    }

    public Optional<Context> find(String name) {
        return all.stream().filter(context -> context.name().equals(name)).findFirst();
    }

    /** Returns a copy with this context added or replaced. */
    public Contexts with(Context context) {
        var more = new ArrayList<>(without(context.name()).all());
        more.add(context);
        return new Contexts(current, more);
    }

    /** Returns a copy without this context; if it was current, there is no current context. */
    public Contexts without(String name) {
        var others =
                all.stream().filter(context -> !context.name().equals(name)).toList();
        return new Contexts(name.equals(current) ? null : current, others);
    }

    /** Returns a copy with this context current. */
    public Contexts using(String name) {
        return new Contexts(name, all);
    }
}
