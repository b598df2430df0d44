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

    /** Whether the validator keeps an annotation for each keyword that it has applied. */
    private final boolean annotates;

    JsonPayloads(JsonDocument document) {
        // These keywords need to know what each reference has looked at, not only its result.
        this.annotates = document.bundled("$ref").toString().contains("\"unevaluated");
        var bundled = document.bundled(annotates ? "$ref" : REMEMBERED);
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
        var memory = new JsonMemory(bytes.length);
        var run = new Run(new Steps(bytes.length), memory, annotates);
        schema.validate(run, PayloadJson.read(bytes, offset, memory));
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

        /** An error or an annotation, with its paths. */
        private static final int RESULT_BYTES = 300;

        /** The time of a keyword, in the steps of the {@link Allowance}. */
        private static final int KEYWORD_STEPS = 200;

        private final Allowance allowance = Allowance.current();
        private final Steps steps;
        private final JsonMemory memory;
        private final boolean annotates;

        /** By reference, the first error of each object and array that it was applied to. */
        private final Map<String, IdentityHashMap<JsonNode, List<com.networknt.schema.Error>>> results =
                new HashMap<>();

        private int remembered;

        Run(Steps steps, JsonMemory memory, boolean annotates) {
            super(ExecutionConfig.builder()
                    .formatAssertionsEnabled(false)
                    .locale(Locale.ROOT)
                    .build());
            this.steps = steps;
            this.memory = memory;
            this.annotates = annotates;
        }

        @Override
        public void evaluationPathAddLast(String keyword) {
            steps.take();
            allowance.work(KEYWORD_STEPS);
            if (annotates) {
                memory.add(RESULT_BYTES);
            }
            keepFirstError();
            super.evaluationPathAddLast(keyword);
        }

        @Override
        public void evaluationPathRemoveLast() {
            keepFirstError();
            super.evaluationPathRemoveLast();
        }

        /** Combinations such as {@code anyOf} add the errors of all their branches to the list directly. */
        private void keepFirstError() {
            var errors = getErrors();
            if (errors.size() > 1) {
                errors.subList(1, errors.size()).clear();
            }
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
                    memory.add(RESULT_BYTES);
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
