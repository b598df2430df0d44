package io.takhin.cli.schema;

import io.takhin.cli.output.Text;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaType;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Pattern;

/** Reads the files of schemas. */
public final class SchemaFiles {

    /** Below the limit of an admin request, which has further members. */
    public static final int REQUEST_BYTES_MAX = 1000 << 10;

    private static final Pattern PROTOBUF =
            Pattern.compile("(?m)^\\s*(syntax\\s*=|edition\\s*=|message\\s+\\w+\\s*\\{)");
    private static final Pattern AVRO = Pattern.compile("\"type\"\\s*:\\s*\"(record|enum|fixed|map)\"|\\A\\s*[\"\\[]");
    private static final Pattern JSON =
            Pattern.compile("\"(\\$schema|\\$ref|oneOf|anyOf|allOf)\"\\s*:|\"type\"\\s*:\\s*\"object\"");

    private SchemaFiles() {}

    /** The text of a file, or of standard input for {@code -}; throws USAGE if it can't be read. */
    public static String read(String file, InputStream standardIn) {
        try (var in = file.equals("-") ? standardIn : Files.newInputStream(Path.of(file))) {
            var bytes = in.readNBytes(REQUEST_BYTES_MAX + 1);
            if (bytes.length > REQUEST_BYTES_MAX) {
                throw new IOException("larger than " + Text.bytes(REQUEST_BYTES_MAX));
            }
            // Editors on Windows start a file with a byte order mark.
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes))
                    .toString()
                    .replaceFirst("^\uFEFF", "");
        } catch (CharacterCodingException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + name(file) + ": it is not text in UTF-8", e);
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + name(file) + ": " + FileErrors.reason(e), e);
        }
    }

    static String name(String file) {
        return file.equals("-") ? "standard input" : file;
    }

    /**
     * The language of a schema; empty if that is not certain. Nearly any JSON is a valid JSON Schema, which accepts all
     * records, so a wrong guess would go unnoticed.
     */
    public static Optional<SchemaType> type(String file, String text) {
        if (file.endsWith(".avsc")) {
            return Optional.of(SchemaType.AVRO);
        }
        if (file.endsWith(".proto") || PROTOBUF.matcher(text).find()) {
            return Optional.of(SchemaType.PROTOBUF);
        }
        boolean avro = AVRO.matcher(text).find();
        return avro == JSON.matcher(text).find()
                ? Optional.empty()
                : Optional.of(avro ? SchemaType.AVRO : SchemaType.JSON);
    }
}
