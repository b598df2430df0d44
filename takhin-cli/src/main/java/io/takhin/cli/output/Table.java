package io.takhin.cli.output;

import io.takhin.cli.output.Block.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;

/**
 * Defines the columns of a table. On a narrow terminal, long names are shortened first; then columns are dropped from
 * the right, except the first one.
 *
 * @param <T> type of a row
 */
public final class Table<T> {

    private record Column<T>(Block.Column shown, boolean wideOnly, Function<T, Object> cell) {}

    private final List<Column<T>> columns = new ArrayList<>();

    /** Adds a left-aligned column. */
    public Table<T> left(String heading, Function<T, Object> cell) {
        return add(heading, Kind.NAME, false, cell);
    }

    /** Adds a right-aligned column. */
    public Table<T> right(String heading, Function<T, Object> cell) {
        return add(heading, Kind.NUMBER, false, cell);
    }

    /** Adds a left-aligned column for {@code -o wide}. */
    public Table<T> wideLeft(String heading, Function<T, Object> cell) {
        return add(heading, Kind.NAME, true, cell);
    }

    /** Adds a right-aligned column for {@code -o wide}. */
    public Table<T> wideRight(String heading, Function<T, Object> cell) {
        return add(heading, Kind.NUMBER, true, cell);
    }

    /** Adds the last column, with sentences that are wrapped and never cut. */
    public Table<T> sentence(String heading, Function<T, Object> cell) {
        return add(heading, Kind.SENTENCE, false, cell).kept();
    }

    /** Marks the most recently added column as the last to be dropped on a narrow terminal. */
    public Table<T> kept() {
        var last = columns.removeLast();
        var shown = new Block.Column(last.shown().heading(), last.shown().kind(), true);
        columns.add(new Column<>(shown, last.wideOnly(), last.cell()));
        return this;
    }

    private Table<T> add(String heading, Kind kind, boolean wideOnly, Function<T, Object> cell) {
        columns.add(new Column<>(new Block.Column(heading, kind, false), wideOnly, cell));
        return this;
    }

    /** Formats rows. */
    public Block.Grid grid(Collection<T> items, boolean wide) {
        var shown =
                columns.stream().filter(column -> wide || !column.wideOnly()).toList();
        return new Block.Grid(
                shown.stream().map(Column::shown).toList(),
                items.stream()
                        .map(item -> shown.stream()
                                .map(column -> String.valueOf(column.cell().apply(item)))
                                .toList())
                        .toList());
    }
}
