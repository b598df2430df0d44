package io.takhin.cli.output;

import io.takhin.common.json.Json;
import io.takhin.common.json.RecordJson;
import java.io.ByteArrayOutputStream;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.dataformat.yaml.YAMLFactory;
import tools.jackson.dataformat.yaml.YAMLWriteFeature;

/** Formats records as JSON and YAML in UTF-8. Separate from the text output, which must not load Jackson. */
public final class Documents {

    private Documents() {}

    /** A record as one line of JSON, without a line end. */
    public static byte[] line(Record item) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = Json.generator(bytes)) {
            RecordJson.write(new Versioned(generator, item), item);
        }
        return bytes.toByteArray();
    }

    /** A record as {@code -o json} prints it. */
    public static byte[] json(Record reply) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = Json.indenting(bytes)) {
            RecordJson.write(new Versioned(generator, reply), reply);
        }
        bytes.write('\n');
        return bytes.toByteArray();
    }

    /** A record as {@code -o yaml} prints it. */
    public static byte[] yaml(Record reply) {
        var factory = yamlFactory();
        var bytes = new ByteArrayOutputStream();
        try (var generator = factory.createGenerator(ObjectWriteContext.empty(), bytes)) {
            RecordJson.write(new Versioned(generator, reply), reply);
        }
        return bytes.toByteArray();
    }

    /** Creates YAML generators for readable documents. */
    public static YAMLFactory yamlFactory() {
        return YAMLFactory.builder()
                .disable(YAMLWriteFeature.WRITE_DOC_START_MARKER)
                .disable(YAMLWriteFeature.SPLIT_LINES)
                .enable(YAMLWriteFeature.MINIMIZE_QUOTES)
                .enable(YAMLWriteFeature.ALWAYS_QUOTE_NUMBERS_AS_STRINGS)
                .stringQuotingChecker(new YamlQuoting())
                .build();
    }
}
