package io.takhin.schema;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaId;
import io.takhin.schema.format.PayloadFormat;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;

/** Decodes with schemas that are each looked up once, also if the registry does not have one or it can't be used. */
public final class RegistryDecoder implements SchemaDecoder {

    private static final int SCHEMAS_MAX = 1000;

    private final Function<SchemaId, PayloadFormat> registry;
    private final Map<SchemaId, Supplier<PayloadFormat>> formats = new HashMap<>();

    /** Takes a function that throws as {@link #toJson} does. */
    public RegistryDecoder(Function<SchemaId, PayloadFormat> registry) {
        this.registry = registry;
    }

    @Override
    public String toJson(byte[] frame, int charsMax) {
        var id = Objects.requireNonNull(SchemaId.ofFrame(ByteBuffer.wrap(frame)));
        if (formats.size() >= SCHEMAS_MAX) {
            formats.clear();
        }
        var format = formats.computeIfAbsent(id, this::requested).get();
        try {
            return format.toJson(frame, id.prefixBytes(), charsMax);
        } catch (IllegalArgumentException e) {
            throw TakhinException.of(
                    ErrorCode.BAD_DATA, "it does not match its " + id.text() + ": " + e.getMessage(), e);
        }
    }

    private Supplier<PayloadFormat> requested(SchemaId id) {
        try {
            var format = registry.apply(id);
            return () -> format;
        } catch (TakhinException e) {
            if (e.error().code().retryable()) {
                throw e;
            }
            return () -> {
                throw e;
            };
        }
    }
}
