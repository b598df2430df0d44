package io.takhin.cli.output;

import io.takhin.cli.console.Style;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Prints replies in every form. All data except records is written here.
 *
 * @param columns width into which {@code -o table} fits its tables
 * @param terminal whether the stream is a terminal; only then does {@code -o name} escape control characters
 */
public record Renderer(OutputStream out, Style style, IntSupplier columns, boolean terminal) {

    /** Prints a reply and flushes. */
    public <R extends Record> void print(OutputForm form, View<R> view, R reply) throws IOException {
        var bytes = new ByteArrayOutputStream();
        switch (form) {
            case TABLE ->
                text(bytes, new TextLayout(style, columns).lines(view.layout().of(reply, false)));
            case WIDE ->
                text(
                        bytes,
                        new TextLayout(style, () -> TerminalWidth.UNLIMITED)
                                .lines(view.layout().of(reply, true)));
            case NAME -> text(bytes, names(view.names().apply(reply)));
            case JSON -> bytes.writeBytes(Documents.json(reply));
            case YAML -> bytes.writeBytes(Documents.yaml(reply));
            case JSONL -> {
                for (var item : view.items().apply(reply)) {
                    bytes.writeBytes(Documents.line(item));
                    bytes.write('\n');
                }
            }
        }
        bytes.writeTo(out);
        out.flush();
    }

    private List<String> names(List<String> names) {
        return terminal ? names.stream().map(Text::printable).toList() : names;
    }

    private static void text(ByteArrayOutputStream bytes, Iterable<String> lines) {
        for (var line : lines) {
            bytes.writeBytes(line.getBytes(StandardCharsets.UTF_8));
            bytes.write('\n');
        }
    }
}
