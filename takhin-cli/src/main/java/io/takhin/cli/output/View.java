package io.takhin.cli.output;

import java.util.List;
import java.util.function.Function;

/**
 * Defines the output of one type of reply.
 *
 * @param items items for {@code -o jsonl}, one per line
 * @param names names for {@code -o name}, one per line
 * @param layout layout for {@code -o table} and {@code -o wide}
 */
public record View<R extends Record>(
        Function<R, List<? extends Record>> items, Function<R, List<String>> names, Layout<R> layout) {

    /** Layout for people. */
    @FunctionalInterface
    public interface Layout<R> {
        /** The blocks from top to bottom. */
        List<Block> of(R reply, boolean wide);
    }

    /** A view of a reply with a single item. */
    public static <R extends Record> View<R> of(Function<R, List<String>> names, Layout<R> layout) {
        return new View<>(List::of, names, layout);
    }

    /** A view of a reply with a single item, which is one line. */
    public static <R extends Record> View<R> line(Function<R, String> name, Function<R, String> line) {
        return of(reply -> List.of(name.apply(reply)), (reply, _) -> List.of(new Block.Line(line.apply(reply))));
    }

    /** A view of a list, which is a table with a row for each item. */
    public static <R extends Record, T extends Record> View<R> table(
            Function<R, List<T>> items, Function<T, String> name, Table<T> table) {
        return new View<>(
                items::apply,
                reply -> items.apply(reply).stream().map(name).toList(),
                (reply, wide) -> List.of(table.grid(items.apply(reply), wide)));
    }
}
