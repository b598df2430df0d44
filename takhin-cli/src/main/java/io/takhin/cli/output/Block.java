package io.takhin.cli.output;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** A part of human-readable output. */
public sealed interface Block {

    /**
     * A table.
     *
     * @param columns from left to right
     * @param rows each with a cell per column
     */
    record Grid(List<Column> columns, List<List<String>> rows) implements Block {}

    /**
     * A column of a table.
     *
     * @param kind alignment, and what happens on a narrow terminal
     * @param kept whether a narrow terminal drops it only after all others
     */
    record Column(String heading, Kind kind, boolean kept) {}

    /** Kinds of columns. */
    enum Kind {
        /** Left-aligned; long texts are cut in the middle. */
        NAME,
        /** Right-aligned and never cut. */
        NUMBER,
        /** The last column, wrapped. */
        SENTENCE
    }

    /**
     * Names with values, one pair per line.
     *
     * @param fields in order
     */
    record Fields(List<Field> fields) implements Block {}

    /**
     * A line.
     *
     * @param text without a line end
     */
    record Line(String text) implements Block {}

    /**
     * A name with a value.
     *
     * @param good colours the value green or red; null for no colour
     */
    record Field(String name, String value, @Nullable Boolean good) {

        /** A value without a colour. */
        public Field(String name, String value) {
            this(name, value, null);
        }
    }
}
