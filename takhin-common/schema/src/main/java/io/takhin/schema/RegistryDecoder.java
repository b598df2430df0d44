package io.takhin.schema;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Decodes with schemas from a registry, each of which is requested once, also if the registry does not have it or if it
 * can't be used.
 */
final class RegistryDecoder implements SchemaDecoder {

    private static final int SCHEMAS_MAX = 1000;

    private final Registry registry;
    private final Map<Integer, PayloadFormat> formats = new HashMap<>();

    RegistryDecoder(Registry registry) {
        this.registry = registry;
    }

    @Override
    public String toJson(byte[] bytes, int offset, int length) {
        return toJson(bytes, offset, length, Integer.MAX_VALUE);
    }

    @Override
    public String toJson(byte[] bytes, int offset, int length, int charsMax) {
        int payload = length - PREFIX_BYTES;
        int id = ByteBuffer.wrap(bytes, offset + 1, Integer.BYTES).getInt();
        try {
            return format(id)
                    .toJson(bytes, offset + PREFIX_BYTES, payload, Math.min(charsMax, PayloadFormat.charsMax(payload)));
        } catch (TakhinException e) {
            throw e;
        } catch (IOException | RuntimeException | StackOverflowError e) {
            // The libraries report invalid data with many types of exceptions.
            throw TakhinException.of(
                            ErrorCode.BAD_DATA,
                            "a record does not match its schema " + id + ": "
                                    + Objects.requireNonNullElse(e.getMessage(), e.toString()),
                            e)
                    .withHint("read it without --decode");
        }
    }

    private PayloadFormat format(int id) {
        var known = formats.get(id);
        if (known != null) {
            return known;
        }
        var format = requested(id);
        if (formats.size() >= SCHEMAS_MAX) {
            formats.clear();
        }
        formats.put(id, format);
        return format;
    }

    private PayloadFormat requested(int id) {
        try {
            var schema = registry.schema(id);
            return switch (schema.type()) {
                case "AVRO" -> AvroFormat.of(schema, registry);
                case "PROTOBUF" -> ProtobufFormat.of(schema, registry);
                case "JSON" -> (bytes, offset, length, _) -> new String(bytes, offset, length, StandardCharsets.UTF_8);
                default -> throw new IOException("unknown type of schema: " + schema.type());
            };
        } catch (IOException | RuntimeException e) {
            if (e instanceof TakhinException known && known.error().code() != ErrorCode.NOT_FOUND) {
                throw known;
            }
            return (_, _, _, _) -> {
                throw e;
            };
        }
    }
}
