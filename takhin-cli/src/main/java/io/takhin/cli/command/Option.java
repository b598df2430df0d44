package io.takhin.cli.command;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An option of a command: the source for parser, help, completion and man page.
 *
 * @param names its names, the short one first
 * @param label placeholder of its value in the help, empty for a flag
 * @param help a line without a full stop
 * @param shape whether it has a value and may be repeated
 * @param reader parses the words given, none if the option is absent; throws an IllegalArgumentException that explains
 *     invalid ones
 */
public record Option<T>(
        List<String> names,
        String label,
        String help,
        Shape shape,
        Completes completes,
        Function<List<String>, T> reader) {

    /** Number of values. */
    public enum Shape {
        /** No value. */
        FLAG,
        /** One value. */
        VALUE,
        /** One value each time the option is given. */
        LIST
    }

    public static Option<Boolean> flag(String names, String help) {
        return new Option<>(split(names), "", help, Shape.FLAG, Completes.NOTHING, words -> !words.isEmpty());
    }

    /** An option without a default. */
    public static <T> Option<Optional<T>> value(String names, String label, String help, Function<String, T> reader) {
        return new Option<>(
                split(names),
                label,
                help,
                Shape.VALUE,
                Completes.of(label),
                words -> words.isEmpty() ? Optional.empty() : Optional.of(reader.apply(words.getFirst())));
    }

    /** An option with a default. */
    public static <T> Option<T> value(
            String names, String label, String help, Function<String, T> reader, T valueWhenAbsent) {
        return new Option<>(
                split(names),
                label,
                help,
                Shape.VALUE,
                Completes.of(label),
                words -> words.isEmpty() ? valueWhenAbsent : reader.apply(words.getFirst()));
    }

    /** An option whose values are the constants of an enum. */
    public static <E extends Enum<E>> Option<E> choice(String names, String label, String help, E valueWhenAbsent) {
        var type = valueWhenAbsent.getDeclaringClass();
        return value(names, label, help, Values.oneOf(type), valueWhenAbsent)
                .completing(new Completes.Words(Values.names(type)));
    }

    public static <T> Option<T> required(String names, String label, String help, Function<String, T> reader) {
        return new Option<>(split(names), label, help, Shape.VALUE, Completes.of(label), words -> {
            if (words.isEmpty()) {
                throw new IllegalArgumentException("missing value: " + label);
            }
            return reader.apply(words.getFirst());
        });
    }

    /** A repeatable option. */
    public static <T> Option<List<T>> list(String names, String label, String help, Function<String, T> reader) {
        return new Option<>(split(names), label, help, Shape.LIST, Completes.of(label), words -> {
            var values = new ArrayList<T>();
            for (var word : words) {
                values.add(reader.apply(word));
            }
            return List.copyOf(values);
        });
    }

    /** A copy with completion. */
    public Option<T> completing(Completes newCompletes) {
        return new Option<>(names, label, help, shape, newCompletes, reader);
    }

    /** The long name. */
    public String name() {
        return names.getLast();
    }

    /** The option as the help shows it. */
    public String usage() {
        var joined = String.join(", ", names);
        var indented = joined.startsWith("--") ? "    " + joined : joined;
        return label.isEmpty() ? indented : indented + " " + label;
    }

    private static List<String> split(String names) {
        int comma = names.indexOf(", ");
        return comma < 0 ? List.of(names) : List.of(names.substring(0, comma), names.substring(comma + 2));
    }

    /**
     * Compares by identity, because functions have no equality. The generated hash code of a record would add 2 ms to a
     * command's start.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other;
    }

    @Override
    public int hashCode() {
        return System.identityHashCode(this);
    }
}
