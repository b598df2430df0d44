package io.takhin.schema.format;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.util.JsonParserDelegate;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.takhin.common.config.Limit;
import java.io.IOException;
import java.io.Writer;
import java.math.BigDecimal;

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

    static final ObjectMapper MAPPER = JsonMapper.builder(JsonFactory.builder()
                    .enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .disable(JsonFactory.Feature.CHARSET_DETECTION)
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(PayloadFormat.DEPTH_MAX)
                            .maxTokenCount(TOKENS_MAX)
                            .build())
                    .build())
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();

    private static final JsonFactory STREAMS =
            JsonFactory.builder().disable(JsonFactory.Feature.CHARSET_DETECTION).build();

    private PayloadJson() {}

    static JsonNode read(byte[] bytes, int offset) throws IOException {
        try (var parser = new Numbers(MAPPER.createParser(bytes, offset, bytes.length - offset))) {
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

    private static final class Numbers extends JsonParserDelegate {

        Numbers(JsonParser parser) {
            super(parser);
        }

        @Override
        public BigDecimal getDecimalValue() throws IOException {
            return bounded(super.getDecimalValue());
        }

        /** Whether Jackson has to keep the number as a double: a BigDecimal has no negative zero. */
        @Override
        public boolean isNaN() throws IOException {
            return getText().startsWith("-0") && getText().matches("-0[.]0+");
        }
    }

    /** Copies one JSON value without white space and without needless escapes. */
    static void compact(byte[] bytes, int offset, Writer out) throws IOException {
        try (var in = STREAMS.createParser(bytes, offset, bytes.length - offset);
                var json = STREAMS.createGenerator(out)) {
            do {
                var token = in.nextToken();
                if (token == null) {
                    throw new IllegalArgumentException("it is empty instead of JSON");
                } else if (token.isNumeric()) {
                    json.writeNumber(in.getText());
                } else {
                    json.copyCurrentEvent(in);
                }
            } while (!in.getParsingContext().inRoot());
            if (in.nextToken() != null) {
                throw new IllegalArgumentException("it has more than one JSON value");
            }
        }
    }
}
