package io.takhin.schema.format;

import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.Specification;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.keyword.RefValidator;
import com.networknt.schema.path.NodePath;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** JSON that a JSON Schema describes. Formats such as {@code email} are not checked. */
final class JsonPayloads extends PayloadFormat {

    /** Replaces {@code $ref} where results can be remembered. The library lets no dialect override that keyword. */
    private static final String REMEMBERED = "$rememberedRef";

    private final Schema schema;

    JsonPayloads(JsonDocument document) {
        // These keywords need to know what each reference has looked at, not only its result.
        var bundled =
                document.bundled(document.bundled("$ref").toString().contains("\"unevaluated") ? "$ref" : REMEMBERED);
        var dialect = Dialect.builder(Specification.getDialect(document.draft()))
                .keyword(new RememberedRef())
                .build();
        var config = SchemaRegistryConfig.builder()
                .regularExpressionFactory(pattern -> JsonPatterns.test(pattern)::test)
                .preloadSchema(false)
                .build();
        this.schema = SchemaRegistry.withDefaultDialect(dialect, registry -> registry.schemaRegistryConfig(config))
                .getSchema(bundled);
    }

    /** Decoding needs no schema. */
    @Override
    void decode(byte[] bytes, int offset, LimitedText out) throws IOException {
        PayloadJson.compact(bytes, offset, out);
    }

    @Override
    void validate(byte[] bytes, int offset) throws IOException {
        var run = new Run(new Steps(bytes.length));
        schema.validate(run, PayloadJson.read(bytes, offset));
        if (!run.getErrors().isEmpty()) {
            var first = run.getErrors().getFirst();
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

    /** The validation of one value. */
    private static final class Run extends ExecutionContext {

        private static final int REMEMBERED_MAX = 100_000;

        private final Steps steps;

        /** By reference, the first error of each object and array that it was applied to. */
        private final Map<String, IdentityHashMap<JsonNode, List<com.networknt.schema.Error>>> results =
                new HashMap<>();

        private int remembered;

        Run(Steps steps) {
            super(ExecutionConfig.builder()
                    .formatAssertionsEnabled(false)
                    .locale(Locale.ROOT)
                    .build());
            this.steps = steps;
        }

        @Override
        public void evaluationPathAddLast(String keyword) {
            steps.take();
            super.evaluationPathAddLast(keyword);
        }

        /** Only the first error is reported, and each one takes memory. */
        @Override
        public void addError(com.networknt.schema.Error error) {
            if (getErrors().isEmpty()) {
                super.addError(error);
            }
        }

        void once(String reference, JsonNode value, Runnable validation) {
            var known = results.computeIfAbsent(reference, _ -> new IdentityHashMap<>());
            var found = known.get(value);
            if (found == null) {
                var outer = getErrors();
                setErrors(new ArrayList<>());
                validation.run();
                found = List.copyOf(getErrors());
                setErrors(outer);
                if (value.isContainer() && remembered++ < REMEMBERED_MAX) {
                    known.put(value, found);
                }
            }
            found.forEach(this::addError);
        }
    }

    /**
     * Applies a reference to each value once. Otherwise a tree whose nodes have several kinds takes exponential time.
     */
    private static final class RememberedRef extends AbstractKeyword {

        RememberedRef() {
            super(REMEMBERED);
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode reference, Schema parent, SchemaContext context) {
            return new RefValidator(location, reference, parent, context) {
                @Override
                public void validate(ExecutionContext run, JsonNode value, JsonNode root, NodePath path) {
                    ((Run) run).once(reference.asString(""), value, () -> super.validate(run, value, root, path));
                }
            };
        }
    }
}
