package io.takhin.cli.record.consume;

import io.takhin.cli.console.Style;
import io.takhin.common.json.Json;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.io.JsonStringEncoder;

/** Indents and colours JSON objects and arrays. Numbers keep their digits, and members their order. */
final class JsonView {

    private static final String INDENT = "  ";

    private final Style style;

    JsonView(Style style) {
        this.style = style;
    }

    /** The document without a line end; empty if the bytes are anything else than one object or array. */
    String of(byte[] bytes, int offset, int length) {
        if (length < 2 || (bytes[offset] != '{' && bytes[offset] != '[')) {
            return "";
        }
        try (var parser = Json.parser(bytes, offset, length)) {
            var text = new StringBuilder();
            parser.nextToken();
            value(parser, text, "\n");
            return parser.nextToken() == null ? text.toString() : "";
        } catch (JacksonException e) {
            return "";
        }
    }

    /** Depth is bounded by the parser. */
    private void value(JsonParser parser, StringBuilder text, String newLine) {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                text.append('{');
                boolean first = true;
                while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                    text.append(first ? "" : ",").append(newLine).append(INDENT);
                    text.append(style.cyan(quoted(parser.currentName()))).append(": ");
                    parser.nextToken();
                    value(parser, text, newLine + INDENT);
                    first = false;
                }
                text.append(first ? "" : newLine).append('}');
            }
            case START_ARRAY -> {
                text.append('[');
                boolean first = true;
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    text.append(first ? "" : ",").append(newLine).append(INDENT);
                    value(parser, text, newLine + INDENT);
                    first = false;
                }
                text.append(first ? "" : newLine).append(']');
            }
            case VALUE_STRING -> text.append(style.green(quoted(parser.getString())));
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT, VALUE_TRUE, VALUE_FALSE ->
                text.append(style.yellow(parser.getString()));
            case VALUE_NULL -> text.append(style.dim("null"));
            case null, default -> throw new StreamReadException(parser, "unexpected token");
        }
    }

    private static String quoted(String text) {
        return "\""
                + TerminalText.escaped(
                        new String(JsonStringEncoder.getInstance().quoteAsCharArray(text))) + "\"";
    }
}
