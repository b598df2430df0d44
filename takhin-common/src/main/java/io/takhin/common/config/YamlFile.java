package io.takhin.common.config;

import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads a YAML file of mappings, lists and scalars with their line numbers. */
public final class YamlFile {

    private static final int BYTES_MAX = 1 << 20;
    private static final int DEPTH_MAX = 8;
    private static final String NOT_YAML = "the file must be YAML (key: value): Kafka's properties format is not read";

    /** A node of the document. */
    public sealed interface Node {
        int line();

        record Scalar(String text, int line) implements Node {}

        record Sequence(List<Node> items, int line) implements Node {}

        record Mapping(Map<String, Node> entries, int line) implements Node {}
    }

    private final Path path;
    private final List<ConfigProblem> problems;

    /** A reader that adds what is wrong with the file to {@code problems}. */
    public YamlFile(Path path, List<ConfigProblem> problems) {
        this.path = path;
        this.problems = problems;
    }

    Origin at(int line) {
        return new Origin(Origin.Kind.FILE, path + ":" + line);
    }

    /** The top-level mapping; if the file can't be read, that is recorded as a problem and the mapping is empty. */
    public Node.Mapping read() {
        var nothing = new Node.Mapping(Map.of(), 1);
        try {
            if (Files.size(path) > BYTES_MAX) {
                problem(1, "the file is larger than 1 MiB");
                return nothing;
            }
            try (var in = Files.newInputStream(path)) {
                return read(in, nothing);
            }
        } catch (NoSuchFileException e) {
            problem(1, "no such file");
        } catch (JsonProcessingException e) {
            var location = e.getLocation();
            problem(
                    location == null ? 1 : Math.max(1, location.getLineNr()),
                    "invalid YAML: " + firstLine(e.getOriginalMessage()));
        } catch (IOException e) {
            problem(1, "can't read the file: " + FileErrors.reason(e));
        }
        return nothing;
    }

    private Node.Mapping read(InputStream in, Node.Mapping nothing) throws IOException {
        var factory = YAMLFactory.builder()
                .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxNestingDepth(DEPTH_MAX)
                        .build())
                .build();
        try (var parser = factory.createParser(in)) {
            if (parser.nextToken() == null) {
                return nothing;
            }
            var node = node(parser);
            // Detect a properties file early: YAML reads its key=value lines as one scalar, and reports a syntax error
            // only after the next comment.
            if (node instanceof Node.Scalar scalar && scalar.text().contains("=")) {
                problem(node.line(), NOT_YAML);
                return nothing;
            }
            if (parser.nextToken() != null) {
                problem(parser.currentTokenLocation().getLineNr(), "more than one document");
            }
            if (node instanceof Node.Mapping mapping) {
                return mapping;
            }
            problem(node.line(), "expected a mapping of keys to values");
            return nothing;
        }
    }

    /** Throws if the current token is an alias, which Jackson would read as the name of its anchor. */
    public static void refuseAlias(JsonParser parser) throws IOException {
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) {
            throw new JsonParseException(
                    parser, "aliases such as *" + parser.getText() + " are not supported: repeat the value");
        }
    }

    private static Node node(JsonParser parser) throws IOException {
        refuseAlias(parser);
        int line = parser.currentTokenLocation().getLineNr();
        if (parser.currentToken() == JsonToken.START_OBJECT) {
            var entries = new LinkedHashMap<String, Node>();
            while (parser.nextToken() != JsonToken.END_OBJECT) {
                var name = parser.currentName();
                parser.nextToken();
                entries.put(name, node(parser));
            }
            return new Node.Mapping(entries, line);
        }
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            var items = new ArrayList<Node>();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                items.add(node(parser));
            }
            return new Node.Sequence(items, line);
        }
        return new Node.Scalar(parser.currentToken() == JsonToken.VALUE_NULL ? "" : parser.getText(), line);
    }

    private void problem(int line, String text) {
        problems.add(new ConfigProblem(at(line), "", text));
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
