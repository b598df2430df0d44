package io.takhin.schema.format;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.regex.RegularExpression;
import java.io.IOException;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** JSON that a JSON Schema describes. Formats such as {@code email} are not checked. */
final class JsonPayloads extends PayloadFormat {

    /** Combinations of subschemas and regular expressions can take exponential time. */
    private static final int STEPS_MIN = 100_000;

    private static final long STEPS_PER_BYTE = 100;

    private final Schema schema;

    /** Takes a schema whose references all lead into itself. */
    JsonPayloads(JsonNode bundled, SpecificationVersion draft) {
        var config = SchemaRegistryConfig.builder()
                .regularExpressionFactory(JsonPayloads::regex)
                .preloadSchema(false)
                .build();
        this.schema = SchemaRegistry.withDefaultDialect(draft, registry -> registry.schemaRegistryConfig(config))
                .getSchema(bundled);
    }

    /** Decoding needs no schema. */
    @Override
    void decode(byte[] bytes, int offset, LimitedText out) throws IOException {
        PayloadJson.compact(bytes, offset, out);
    }

    @Override
    void validate(byte[] bytes, int offset) throws IOException {
        var steps = new Steps(bytes.length);
        var config = ExecutionConfig.builder()
                .formatAssertionsEnabled(false)
                .locale(Locale.ROOT)
                .build();
        var context = new ExecutionContext(config) {
            @Override
            public void evaluationPathAddLast(String keyword) {
                steps.take();
                super.evaluationPathAddLast(keyword);
            }

            // Only the first error is reported, and each one takes memory.
            @Override
            public void addError(com.networknt.schema.Error error) {
                if (getErrors().isEmpty()) {
                    super.addError(error);
                }
            }
        };
        schema.validate(context, PayloadJson.read(bytes, offset));
        if (!context.getErrors().isEmpty()) {
            var first = context.getErrors().getFirst();
            throw new IllegalArgumentException("#" + first.getInstanceLocation() + ": " + first.getMessage());
        }
    }

    @Override
    Encoding encoding(@Nullable String message) {
        requireNoMessage(message);
        return json -> {
            validate(json, 0);
            return json;
        };
    }

    private static RegularExpression regex(String text) {
        var pattern = Pattern.compile(text);
        return value ->
                pattern.matcher(new Counted(value, new Steps(value.length()))).find();
    }

    private static final class Steps {

        private long left;

        Steps(int bytes) {
            left = STEPS_MIN + STEPS_PER_BYTE * bytes;
        }

        void take() {
            if (--left < 0) {
                throw new IllegalArgumentException("it is too complex to check");
            }
        }
    }

    /** A text that can be read only so often. */
    private record Counted(String text, Steps steps) implements CharSequence {

        @Override
        public char charAt(int index) {
            steps.take();
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
