package io.takhin.cli.output;

import io.takhin.cli.console.Style;
import io.takhin.cli.output.Block.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Lays out blocks as lines: two spaces between columns, no trailing spaces.
 *
 * @param columns the width into which tables are fitted; asked for only if a table is wide
 */
record TextLayout(Style style, IntSupplier columns) {

    private static final String GAP = "  ";

    private static final int TEXT_WIDTH_MIN = 16;

    List<String> lines(List<Block> blocks) {
        var lines = new ArrayList<String>();
        Block before = null;
        for (var block : blocks) {
            if (before != null && !(before instanceof Block.Line && block instanceof Block.Line)) {
                lines.add("");
            }
            // A switch over patterns generates a class at run time, which costs every command 8 ms.
            if (block instanceof Block.Grid grid) {
                addGrid(lines, grid);
            } else if (block instanceof Block.Fields(var fields)) {
                addFields(lines, fields);
            } else {
                lines.add(Text.printable(((Block.Line) block).text()));
            }
            before = block;
        }
        return lines;
    }

    private void addGrid(List<String> lines, Block.Grid grid) {
        var headings = grid.columns().stream().map(Block.Column::heading).toList();
        var widths = new int[headings.size()];
        measure(widths, headings);
        grid.rows().forEach(row -> measure(widths, row));
        if (total(widths) > TerminalWidth.MIN) {
            fit(widths, grid.columns(), columns.getAsInt());
        }
        lines.add(style.bold(line(headings, grid.columns(), widths)));
        for (var row : grid.rows()) {
            addRow(lines, row, grid.columns(), widths);
        }
    }

    /** Drops columns from the right that do not fit even with short texts, then shortens the longest texts. */
    private static void fit(int[] widths, List<Block.Column> columns, int max) {
        var least = new int[widths.length];
        Arrays.setAll(
                least, i -> columns.get(i).kind() == Kind.NUMBER ? widths[i] : Math.min(widths[i], TEXT_WIDTH_MIN));
        for (boolean kept : new boolean[] {false, true}) {
            for (int last = widths.length - 1; total(least) > max && last > 0; last--) {
                if (columns.get(last).kept() == kept) {
                    widths[last] = 0;
                    least[last] = 0;
                }
            }
        }
        for (int widest = widest(widths, columns); total(widths) > max && widest >= 0; ) {
            widths[widest]--;
            widest = widest(widths, columns);
        }
    }

    private static int widest(int[] widths, List<Block.Column> columns) {
        int widest = -1;
        for (int i = 0; i < widths.length; i++) {
            if (columns.get(i).kind() != Kind.NUMBER
                    && widths[i] > TEXT_WIDTH_MIN
                    && (widest < 0 || widths[i] > widths[widest])) {
                widest = i;
            }
        }
        return widest;
    }

    /** Adds a row, with more than one line if its sentence is wrapped. */
    private static void addRow(List<String> lines, List<String> row, List<Block.Column> columns, int[] widths) {
        int last = widths.length - 1;
        if (columns.get(last).kind() != Kind.SENTENCE || widths[last] == 0) {
            lines.add(line(row, columns, widths));
            return;
        }
        var cells = new ArrayList<>(row);
        for (var part : Text.wrapped(Text.printable(row.get(last)), widths[last])) {
            cells.set(last, part);
            lines.add(line(cells, columns, widths));
            cells.replaceAll(_ -> "");
        }
    }

    private static int total(int[] widths) {
        int total = -GAP.length();
        for (int width : widths) {
            total += width == 0 ? 0 : width + GAP.length();
        }
        return total;
    }

    private void addFields(List<String> lines, List<Block.Field> fields) {
        int width = 0;
        for (var field : fields) {
            width = Math.max(width, field.name().length());
        }
        for (var field : fields) {
            var padding = " ".repeat(width - field.name().length());
            var line = style.bold(field.name() + ":") + padding + GAP + colored(field);
            lines.add(line.stripTrailing());
        }
    }

    private String colored(Block.Field field) {
        var value = Text.printable(field.value());
        var good = field.good();
        return good == null ? value : good ? style.green(value) : style.red(value);
    }

    private static void measure(int[] widths, List<String> cells) {
        for (int i = 0; i < widths.length; i++) {
            widths[i] = Math.max(widths[i], Text.width(Text.printable(cells.get(i))));
        }
    }

    private static String line(List<String> cells, List<Block.Column> columns, int[] widths) {
        var line = new StringBuilder();
        for (int i = 0; i < widths.length; i++) {
            if (widths[i] == 0) {
                continue;
            }
            var cell = Text.shortened(Text.printable(cells.get(i)), widths[i]);
            var padding = " ".repeat(widths[i] - Text.width(cell));
            line.append(i == 0 ? "" : GAP)
                    .append(columns.get(i).kind() == Kind.NUMBER ? padding + cell : cell + padding);
        }
        return line.toString().stripTrailing();
    }
}
