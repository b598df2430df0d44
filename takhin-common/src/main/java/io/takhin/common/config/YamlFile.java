package io.takhin.common.config;

import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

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
        try (var in = Files.newInputStream(path)) {
            var yaml = in.readNBytes(BYTES_MAX + 1);
            if (yaml.length > BYTES_MAX) {
                problem(1, "the file is larger than 1 MiB");
                return nothing;
            }
            return read(yaml, nothing);
        } catch (NoSuchFileException e) {
            problem(1, "no such file");
        } catch (JacksonException e) {
            var location = e.getLocation();
            problem(
                    location == null ? 1 : Math.max(1, location.getLineNr()),
                    "invalid YAML: " + firstLine(e.getOriginalMessage()));
        } catch (IOException e) {
            problem(1, "can't read the file: " + FileErrors.reason(e));
        }
        return nothing;
    }

    private Node.Mapping read(byte[] yaml, Node.Mapping nothing) {
        try (var parser = YamlParsers.of(yaml, DEPTH_MAX)) {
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

    private static Node node(JsonParser parser) {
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
        return new Node.Scalar(parser.currentToken() == JsonToken.VALUE_NULL ? "" : parser.getString(), line);
    }

    private void problem(int line, String text) {
        problems.add(new ConfigProblem(at(line), "", text));
    }

    private static String firstLine(String text) {
        return text.lines().findFirst().orElse("");
    }
}
