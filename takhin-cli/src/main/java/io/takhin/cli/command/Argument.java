package io.takhin.cli.command;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A positional argument. Only the last argument of a command may repeat.
 *
 * @param label placeholder in the help
 * @param help a line without a full stop
 * @param countMin minimum number of words
 * @param countMax maximum number of words
 * @param reader parses the words; throws an IllegalArgumentException that explains invalid ones
 */
public record Argument<T>(
        String label, String help, int countMin, int countMax, Completes completes, Function<List<String>, T> reader) {

    /** A required argument. */
    public static <T> Argument<T> one(String label, String help, Completes completes, Function<String, T> reader) {
        return new Argument<>(label, help, 1, 1, completes, words -> reader.apply(words.getFirst()));
    }

    public static <T> Argument<Optional<T>> optional(
            String label, String help, Completes completes, Function<String, T> reader) {
        return new Argument<>(
                label,
                help,
                0,
                1,
                completes,
                words -> words.stream().findFirst().map(reader));
    }

    /** A repeatable argument. */
    public static <T> Argument<List<T>> many(
            String label, String help, int countMin, Completes completes, Function<String, T> reader) {
        return new Argument<>(
                label,
                help,
                countMin,
                Integer.MAX_VALUE,
                completes,
                words -> words.stream().map(reader).toList());
    }

    /** The argument as the usage line shows it. */
    public String usage() {
        var repeated = countMax > 1 ? label + "..." : label;
        return countMin == 0 ? "[" + repeated + "]" : repeated;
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
