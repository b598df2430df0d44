package io.takhin.common.json;

import java.io.OutputStream;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.PrettyPrinter;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.StreamWriteConstraints;
import tools.jackson.core.exc.UnexpectedEndOfInputException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonFactoryBuilder;
import tools.jackson.core.json.JsonWriteFeature;
import tools.jackson.core.util.DefaultIndenter;
import tools.jackson.core.util.DefaultPrettyPrinter;
import tools.jackson.core.util.JsonRecyclerPools;
import tools.jackson.core.util.Separators;

/**
 * Creates Jackson's parsers and generators with the settings that all JSON of takhin shares. They report bad input with
 * the unchecked {@link JacksonException}. Thread-safe.
 */
public final class Json {

    private static final int DEPTH_MAX = 1000;
    private static final int STRING_CHARS_MAX = 20_000_000;

    private Json() {}

    /** A holder, because most commands need only the factory of {@link RecordJson}. */
    private static final class Shared {
        private static final JsonFactory FACTORY = settings().build();
    }

    /** The shared settings, for a factory that needs more. */
    public static JsonFactoryBuilder settings() {
        return JsonFactory.builder()
                // Stored JSON has escapes for characters beyond U+FFFF, and replicas of all releases compare checksums.
                .disable(JsonWriteFeature.COMBINE_UNICODE_SURROGATES_IN_UTF8)
                // The default pool is shared between threads, has no bound, and allocates for each use.
                .recyclerPool(JsonRecyclerPools.threadLocalPool())
                .streamReadConstraints(limits().build())
                .streamWriteConstraints(StreamWriteConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .build());
    }

    /** The limits of {@link #settings}, for a factory that changes some. */
    public static StreamReadConstraints.Builder limits() {
        return StreamReadConstraints.builder().maxNestingDepth(DEPTH_MAX).maxStringLength(STRING_CHARS_MAX);
    }

    /** A parser of a range of bytes. */
    public static JsonParser parser(byte[] json, int offset, int length) {
        return Shared.FACTORY.createParser(ObjectReadContext.empty(), json, offset, length);
    }

    /** A parser of a text. */
    public static JsonParser parser(String json) {
        return Shared.FACTORY.createParser(ObjectReadContext.empty(), json);
    }

    /** A generator of UTF-8 without white space. It closes the stream. */
    public static JsonGenerator generator(OutputStream out) {
        return Shared.FACTORY.createGenerator(ObjectWriteContext.empty(), out);
    }

    /** As {@link #generator}, with {@link #indentation}. */
    public static JsonGenerator indenting(OutputStream out) {
        var indented = new ObjectWriteContext.Base() {
            @Override
            public PrettyPrinter getPrettyPrinter() {
                return indentation();
            }
        };
        return Shared.FACTORY.createGenerator(indented, out);
    }

    /** Puts each member and item on a line of its own, for one document. */
    public static PrettyPrinter indentation() {
        var indenter = new DefaultIndenter("  ", "\n");
        return new DefaultPrettyPrinter(Separators.createDefaultInstance()
                        .withObjectNameValueSpacing(Separators.Spacing.AFTER)
                        .withObjectEmptySeparator("")
                        .withArrayEmptySeparator(""))
                .withObjectIndenter(indenter)
                .withArrayIndenter(indenter);
    }

    /** Jackson's description of a syntax error, without its references to the source and to its own settings. */
    public static String problem(JacksonException e) {
        if (e.getOriginalMessage().startsWith("Trailing token")) {
            return "more than one value";
        }
        return e instanceof UnexpectedEndOfInputException
                ? "unexpected end"
                : e.getOriginalMessage()
                        .replaceFirst(
                                "(?s)(, from `[^`]*`|: enable `.*| \\((for \\w+ starting|start marker|not recognized"
                                        + " as one|consider enabling).*)",
                                "");
    }
}
