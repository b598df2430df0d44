package io.takhin.daemon.admin.search;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Json;
import io.takhin.common.schema.SchemaId;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.apache.kafka.common.utils.internals.ByteBufferInputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

/** Matches JSON in which a field has a given value. Anything but JSON does not match. */
final class JsonField implements Condition {

    /**
     * The parser factory. Strings are read only where they are compared, and one above the length limit can't equal the
     * value.
     */
    private static final JsonFactory JSON = Json.settings()
            // Python writes NaN and Infinity by default.
            .enable(JsonReadFeature.ALLOW_NON_NUMERIC_NUMBERS)
            .streamReadConstraints(Json.limits().maxStringLength(1 << 20).build())
            .build();

    /** One element of an array, or all of them. */
    private static final Pattern INDEX = Pattern.compile("\\[(?:(\\d{1,9})|\\*?)]");

    /**
     * Other operators than {@code =}, and the descent, wildcards, filters, slices and quoted names of JSONPath. Taken
     * as names, they would match nothing without an error.
     */
    private static final Pattern UNSUPPORTED = Pattern.compile("[ !<>]$|\\.\\.|\\.\\*|\\[(?:[-?'\"]|\\d*[:,])");

    private static final Pattern FRACTION = Pattern.compile("-?[0-9]{1,100}[.][0-9]{1,100}");

    /** The path of the field, with a dot before each name. */
    private final String path;

    private final String value;

    /** The value without its quotes, if it has some: people copy a string as they see it. */
    private final String unquoted;

    private final Condition required;

    /** Parses {@code PATH=VALUE}. The path may start as in JSONPath or jq. Throws USAGE. */
    JsonField(String text) {
        int equals = text.indexOf('=');
        var names = text.substring(0, Math.max(0, equals)).replaceFirst("^(\\$?\\.|\\$(?=\\[))", "");
        path = names.startsWith("[") ? names : "." + names;
        value = text.substring(equals + 1);
        if (names.isEmpty()
                || value.startsWith("=")
                || UNSUPPORTED.matcher(path).find()) {
            throw TakhinException.of(
                            ErrorCode.USAGE,
                            "invalid JSON field \"" + text + "\": expected PATH=VALUE, e.g. customer.id=42")
                    .withHint("a path has only names and indexes, e.g. items[0].sku; quote a value that starts with =");
        }
        unquoted = value.replaceFirst("^\"(.*)\"\\z", "$1");
        // The value occurs literally unless the JSON escapes it, and most characters have only a Unicode escape.
        boolean hasShortEscapes = unquoted.chars().anyMatch(each -> each < ' ' || "\"\\/".indexOf(each) >= 0);
        required = new Contains(shortest(unquoted)).or(new Contains(hasShortEscapes ? "\\" : "\\u"));
    }

    /** A number without the zeros at the end of its fraction, which a decimal of Avro has. Other text is unchanged. */
    private static String shortest(String text) {
        return FRACTION.matcher(text).matches() ? text.replaceFirst("[.]?0*$", "") : text;
    }

    @Override
    public Condition required() {
        return required;
    }

    @Override
    public boolean holds(ByteBuffer bytes) {
        if (!required.holds(bytes)) {
            return false;
        }
        var json = bytes.slice();
        // JSON never starts with a zero, but the prefix of a schema registry does.
        if (json.limit() > SchemaId.PREFIX_BYTES && json.get(0) == 0) {
            json.position(SchemaId.PREFIX_BYTES);
        }
        try (var parser = JSON.createParser(ObjectReadContext.empty(), new ByteBufferInputStream(json))) {
            return parser.nextToken() != null && finds(parser, 0);
        } catch (JacksonException e) {
            return false;
        }
    }

    /**
     * Searches the value at the parser's position for the path from index {@code at} on, and consumes it unless it
     * matches. Jackson limits the depth.
     */
    private boolean finds(JsonParser parser, int at) {
        if (parser.isExpectedStartArrayToken()) {
            return findsInArray(parser, at);
        }
        if (!parser.isExpectedStartObjectToken()) {
            return at == path.length()
                    && (parser.getString().equals(value)
                            || parser.getString().equals(unquoted)
                            || (parser.currentToken().isNumeric()
                                    && shortest(parser.getString()).equals(shortest(value))));
        }
        while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
            var name = parser.currentName();
            parser.nextToken();
            // Names can contain dots themselves.
            int end = at + 1 + name.length();
            if (!path.startsWith(".", at) || !path.startsWith(name, at + 1)) {
                parser.skipChildren();
            } else if (finds(parser, end)) {
                return true;
            }
        }
        return false;
    }

    private boolean findsInArray(JsonParser parser, int at) {
        var index = INDEX.matcher(path).region(at, path.length());
        boolean hasIndex = index.lookingAt();
        int wanted = hasIndex && index.group(1) != null ? Integer.parseInt(index.group(1)) : -1;
        for (int i = 0; parser.nextToken() != JsonToken.END_ARRAY; i++) {
            if (wanted >= 0 && i != wanted) {
                parser.skipChildren();
            } else if (finds(parser, hasIndex ? index.end() : at)) {
                return true;
            }
        }
        return false;
    }
}
