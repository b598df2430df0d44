package io.takhin.cli.state;

import io.takhin.common.config.YamlParsers;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.Json;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.exc.StreamReadException;

/** Reads the desired state of a cluster from YAML or JSON. */
final class StateFile {

    private static final int BYTES_MAX = 16 << 20;
    private static final int DEPTH_MAX = 64;
    private static final Set<String> CONFIGS = Set.of("configs", "defaults");
    private static final String STANDARD_IN = "-";

    private StateFile() {}

    /**
     * Reads a file, or standard input for {@code -}.
     *
     * @throws TakhinException with USAGE and the position if it is unreadable or invalid
     */
    static ClusterState read(String file, InputStream standardIn) {
        var name = file.equals(STANDARD_IN) ? "standard input" : file;
        try {
            return RecordJson.read(json(bytes(file, standardIn)), ClusterState.class, RecordJson.Unknown.REFUSE);
        } catch (JsonFormatException e) {
            throw TakhinException.of(ErrorCode.USAGE, name + ": " + e.getMessage());
        } catch (JacksonException e) {
            var location = e.getLocation() == null ? TokenStreamLocation.NA : e.getLocation();
            throw TakhinException.of(
                    ErrorCode.USAGE, name + ":" + location.getLineNr() + ": invalid YAML: " + e.getOriginalMessage());
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + name + ": " + FileErrors.reason(e));
        }
    }

    /** The directory that relative paths in the file refer to. */
    static Path directory(String file) {
        var parent = file.equals(STANDARD_IN) ? null : Path.of(file).getParent();
        return parent == null ? Path.of("") : parent;
    }

    private static byte[] bytes(String name, InputStream standardIn) throws IOException {
        try (var in = name.equals(STANDARD_IN) ? standardIn : Files.newInputStream(Path.of(name))) {
            var bytes = in.readNBytes(BYTES_MAX + 1);
            if (bytes.length > BYTES_MAX) {
                throw new IOException("larger than " + (BYTES_MAX >> 20) + " MiB");
            }
            return bytes;
        }
    }

    private static byte[] json(byte[] yaml) throws IOException {
        var json = new ByteArrayOutputStream();
        try (var parser = YamlParsers.of(yaml, DEPTH_MAX);
                var generator = Json.generator(json)) {
            if (parser.nextToken() == null) {
                throw new IOException("the file is empty");
            }
            copy(parser, generator, false);
            if (parser.nextToken() != null) {
                throw new IOException("more than one document");
            }
        }
        return json.toByteArray();
    }

    /** Configs are text, also where YAML reads a number or boolean. */
    private static void copy(JsonParser parser, JsonGenerator generator, boolean asText) {
        switch (parser.currentToken()) {
            case START_OBJECT -> {
                generator.writeStartObject();
                while (parser.nextToken() == JsonToken.PROPERTY_NAME) {
                    var name = parser.currentName();
                    generator.writeName(name);
                    parser.nextToken();
                    copy(parser, generator, asText || CONFIGS.contains(name));
                }
                generator.writeEndObject();
            }
            case START_ARRAY -> {
                generator.writeStartArray();
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    copy(parser, generator, asText);
                }
                generator.writeEndArray();
            }
            default -> {
                if (asText) {
                    generator.writeString(parser.getString());
                } else if (parser.currentToken().isNumeric()
                        && parser.getString().matches("[-+]?0[0-9_]+")) {
                    // A leading zero is ambiguous: YAML 1.1 reads the number as octal, YAML 1.2 and options as decimal.
                    throw new StreamReadException(parser, "write " + parser.getString() + " without leading zeros");
                } else {
                    generator.copyCurrentEvent(parser);
                }
            }
        }
    }
}
