package io.takhin.daemon.registry;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.opentelemetry.proto.metrics.v1.MetricsProto;
import io.takhin.schema.format.ParsedSchema;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Real .proto files register with their references, and are the same schema when they come back as a descriptor. */
class ProtobufCorpusTest {

    private static final Pattern IMPORT =
            Pattern.compile("^import +(?:public +|weak +)?\"([^\"]+)\";", Pattern.MULTILINE);
    private static final Pattern EDITION = Pattern.compile("^edition =", Pattern.MULTILINE);

    @AutoClose
    private final RegistryNode node = new RegistryNode(new MemoryLog(), 1 << 30, 1);

    /** Whether each visited file is registered. */
    private final Map<String, Boolean> registered = new HashMap<>();

    private final Map<String, String> failures = new TreeMap<>();

    @Test
    void takesOpenTelemetryAndGivesTheDescriptorOfProtoc() throws Exception {
        // Given
        var jar = Path.of(MetricsProto.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());

        // When
        try (var files = FileSystems.newFileSystem(jar)) {
            registerAll(files.getPath("/"), "opentelemetry");
        }

        // Then
        assertEquals(Map.of(), failures);
        assertTrue(registered.size() > 10, registered::toString);
        assertDescriptor(MetricsProto.getDescriptor());
    }

    private void assertDescriptor(FileDescriptor expected) throws IOException {
        var serialized = node.json("GET " + path(expected.getName()) + "/versions/1?format=serialized", "");
        assertEquals(
                expected.toProto().toBuilder()
                        .setName("default")
                        .build()
                        .toString()
                        .replaceAll(" *json_name: .*\n", ""),
                FileDescriptorProto.parseFrom(Base64.getDecoder()
                                .decode(serialized.get("schema").asString()))
                        .toString());
        for (var imported : expected.getDependencies()) {
            assertDescriptor(imported);
        }
    }

    @Test
    @Tag("soak")
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void takesGooglesApis() throws IOException {
        // Given
        var root = Clone.file("node_modules/google-proto-files");
        assumeTrue(Files.isDirectory(root), "the npm package google-proto-files is not installed");

        // When
        registerAll(root, "");

        // Then
        assertEquals(Map.of(), failures);
        // Left out are 2 files that are too long, 13 with editions, and 3 whose imports are not in the package.
        assertEquals(6478, registered.values().stream().filter(done -> done).count());
    }

    private void registerAll(Path root, String directory) throws IOException {
        try (var files = Files.walk(root.resolve(directory))) {
            for (var file : files.filter(each -> each.toString().endsWith(".proto"))
                    .sorted()
                    .toList()) {
                register(root, root.relativize(file).toString());
            }
        }
    }

    /**
     * Returns false for a file that is too long, has an edition, or imports a file that is missing or not registered.
     */
    private boolean register(Path root, String name) throws IOException {
        if (!registered.containsKey(name)) {
            registered.put(name, Files.exists(root.resolve(name)) && registerNew(root, name));
        }
        return registered.get(name);
    }

    private boolean registerNew(Path root, String name) throws IOException {
        var text = Files.readString(root.resolve(name));
        if (text.length() > ParsedSchema.CHARS_MAX || EDITION.matcher(text).find()) {
            return false;
        }
        var body = JsonNodeFactory.instance
                .objectNode()
                .put("schemaType", "PROTOBUF")
                .put("schema", text);
        for (var imported :
                IMPORT.matcher(text).results().map(match -> match.group(1)).toList()) {
            if (!register(root, imported)) {
                return false;
            }
            body.withArrayProperty("references")
                    .addObject()
                    .put("name", imported)
                    .put("subject", imported)
                    .put("version", 1);
        }
        var first = post(name, body);
        if (!first.startsWith("{'id'")) {
            failures.put(name, first);
            return false;
        }
        var descriptor = node.json("GET " + path(name) + "/versions/1?format=serialized", "")
                .get("schema");
        var second = post(name, body.set("schema", descriptor));
        if (!second.equals(first)) {
            failures.put(name, second);
        }
        return true;
    }

    private String post(String name, ObjectNode body) {
        var json = body.toString().replace("'", "\\u0027");
        return node.send("POST " + path(name) + "/versions", json).body().replace('"', '\'');
    }

    private static String path(String subject) {
        return "/subjects/" + URLEncoder.encode(subject, StandardCharsets.UTF_8);
    }
}
