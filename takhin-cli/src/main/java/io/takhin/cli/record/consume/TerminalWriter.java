package io.takhin.cli.record.consume;

import io.takhin.cli.console.Style;
import io.takhin.cli.output.Text;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import java.util.HexFormat;

/**
 * Shows records on a terminal: partition and offset, time, headers and key, then the value. JSON is indented, control
 * characters are escaped, and bytes that are not text are shown in hex.
 */
final class TerminalWriter implements RecordWriter {

    private static final int HEX_BYTES_MAX = 32;

    private final Style style;
    private final boolean withTopic;
    private final JsonView json;

    TerminalWriter(Style style, boolean withTopic) {
        this.style = style;
        this.withTopic = withTopic;
        this.json = new JsonView(style);
    }

    @Override
    public void write(MutableRecord record, ByteSink out) {
        var position = (withTopic ? record.topic().text() + "/" : "") + record.partition() + "@" + record.offset();
        out.putText(style.dim(position + "  " + Text.time(record.timestampMs())));
        out.putText("  ");
        for (int i = 0; i < record.headerCount(); i++) {
            out.putText(style.cyan(text(record.headerName(i)) + "=" + text(record.headerValue(i))) + "  ");
        }
        if (!record.key().isNull()) {
            out.putText(style.bold(text(record.key()) + ":") + " ");
        }
        var value = record.value();
        var document = value.isNull() ? "" : json.of(value.array(), value.offset(), value.size());
        out.putText(document.isEmpty() ? (value.isNull() ? style.dim("null") : text(value)) : "\n" + document);
        out.put('\n');
    }

    private static String text(Slice slice) {
        if (slice.isNull()) {
            return "null";
        }
        if (slice.isUtf8()) {
            return TerminalText.escaped(slice.text());
        }
        int shown = Math.min(HEX_BYTES_MAX, slice.size());
        var hex = HexFormat.of().formatHex(slice.array(), slice.offset(), slice.offset() + shown);
        return "0x" + hex + (shown < slice.size() ? ".. (" + slice.size() + " bytes)" : "");
    }
}
