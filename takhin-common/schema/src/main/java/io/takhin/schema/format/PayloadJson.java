package io.takhin.schema.format;

import io.takhin.common.config.Limit;
import io.takhin.common.json.Json;
import java.io.Writer;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Reads and writes the JSON of keys and values. Numbers keep their digits. */
final class PayloadJson {

    @Limit(
            of = "JSON tokens of a key or value that is validated or encoded with a schema",
            value = "it counts as not matching its schema")
    private static final int TOKENS_MAX = 500_000;

    @Limit(
            of = "Exponent of a number in JSON that is validated or encoded with a schema",
            value = "it counts as not matching its schema")
    private static final int EXPONENT_MAX = 1000;

    static final JsonMapper MAPPER = JsonMapper.builder(Json.settings()
                    .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .streamReadConstraints(Json.limits()
                            .maxNestingDepth(PayloadFormat.DEPTH_MAX)
                            .maxTokenCount(TOKENS_MAX)
                            .build())
                    .build())
            .nodeFactory(new JsonNodes())
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .build();

    private static final JsonFactory STREAMS =
            Json.settings().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

    private PayloadJson() {}

    static JsonNode read(byte[] bytes, int offset) {
        return read(bytes, offset, new JsonMemory(bytes.length));
    }

    static JsonNode read(byte[] bytes, int offset, JsonMemory memory) {
        try (var parser = new Bounded(MAPPER.createParser(bytes, offset, bytes.length - offset), memory)) {
            JsonNode node = MAPPER.readTree(parser);
            if (node == null) {
                throw new IllegalArgumentException("it is empty instead of JSON");
            }
            return node;
        }
    }

    /** Refuses a number whose digits would take minutes to write out. */
    static BigDecimal bounded(BigDecimal number) {
        if (Math.abs((long) number.scale()) > EXPONENT_MAX) {
            throw new IllegalArgumentException("a number has an exponent beyond " + EXPONENT_MAX);
        }
        return number;
    }

    private static final class Bounded extends JsonParserDelegate {

        private final JsonMemory memory;

        Bounded(JsonParser parser, JsonMemory memory) {
            super(parser);
            this.memory = memory;
        }

        @Override
        public @Nullable JsonToken nextToken() {
            memory.token();
            return super.nextToken();
        }

        @Override
        public @Nullable String nextName() {
            memory.token();
            return super.nextName();
        }

        @Override
        public BigDecimal getDecimalValue() {
            return bounded(super.getDecimalValue());
        }

        /** Whether Jackson has to keep the number as a double: a BigDecimal has no negative zero. */
        @Override
        public boolean isNaN() {
            return getString().startsWith("-0") && getString().matches("-0[.]0+");
        }
    }

    /** Copies one JSON value without white space and without needless escapes. */
    static void compact(byte[] bytes, int offset, Writer out) {
        Allowance.current().hold(JsonMemory.PER_BYTE * bytes.length);
        try (var in = STREAMS.createParser(ObjectReadContext.empty(), bytes, offset, bytes.length - offset);
                var json = STREAMS.createGenerator(ObjectWriteContext.empty(), out)) {
            do {
                var token = in.nextToken();
                if (token == null) {
                    throw new IllegalArgumentException("it is empty instead of JSON");
                } else if (token.isNumeric()) {
                    json.writeNumber(in.getString());
                } else {
                    json.copyCurrentEvent(in);
                }
            } while (!in.streamReadContext().inRoot());
            if (in.nextToken() != null) {
                throw new IllegalArgumentException("it has more than one JSON value");
            }
        }
    }
}
