package io.takhin.cli.record.consume;

import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaDecoders;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Decodes keys and values with a schema registry before another writer gets them. Other bytes are left unchanged. Keys
 * are often numbers, which can start like the prefix of a schema: those whose schema does not exist are left unchanged.
 */
record DecodingWriter(RecordWriter writer, SchemaDecoder decoder) implements RecordWriter {

    private static final String LOGIN = "TAKHIN_SCHEMA_REGISTRY_LOGIN";

    static DecodingWriter of(RecordWriter writer, URI registry, Map<String, String> env) {
        return new DecodingWriter(writer, SchemaDecoders.load().of(registry, env.get(LOGIN)));
    }

    @Override
    public void start(ByteSink out) {
        writer.start(out);
    }

    @Override
    public void write(MutableRecord record, ByteSink out) {
        decodeKey(record.key());
        decode(record.value());
        writer.write(record, out);
    }

    private void decodeKey(Slice key) {
        try {
            decode(key);
        } catch (TakhinException e) {
            if (e.error().code() != ErrorCode.NOT_FOUND && e.error().code() != ErrorCode.BAD_DATA) {
                throw e;
            }
        }
    }

    private void decode(Slice slice) {
        if (SchemaDecoder.hasPrefix(slice.array(), slice.offset(), slice.size())) {
            slice.set(
                    decoder.toJson(slice.array(), slice.offset(), slice.size()).getBytes(StandardCharsets.UTF_8));
        }
    }

    @Override
    public void end(ByteSink out) {
        writer.end(out);
    }
}
