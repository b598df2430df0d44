package io.takhin.cli.record.consume;

import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import io.takhin.cli.schema.Registries;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.schema.SchemaDecoder;
import io.takhin.common.schema.SchemaId;
import io.takhin.common.schema.SchemaSource;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Decodes keys and values with a schema registry before another writer gets them. Other bytes are left unchanged. Keys
 * are often numbers, which can start like the prefix of a schema: those whose schema does not exist are left unchanged.
 */
final class DecodingWriter implements RecordWriter {

    private static final byte[] KEY_HEADER = SchemaId.KEY_HEADER.getBytes(StandardCharsets.UTF_8);
    private static final byte[] VALUE_HEADER = SchemaId.VALUE_HEADER.getBytes(StandardCharsets.UTF_8);

    private final RecordWriter writer;
    private final SchemaSource registry;
    private final boolean demanded;

    /** Created for the first record with a schema, because its libraries take long to load. */
    private @Nullable SchemaDecoder decoder;

    private boolean failed;

    /** Unless decoding is {@code demanded}, whatever can't be decoded is left unchanged. */
    DecodingWriter(RecordWriter writer, SchemaSource registry, boolean demanded) {
        this.writer = writer;
        this.registry = registry;
        this.demanded = demanded;
    }

    @Override
    public void start(ByteSink out) {
        writer.start(out);
    }

    @Override
    public void write(MutableRecord record, ByteSink out) {
        decode(record, record.key(), KEY_HEADER, false);
        decode(record, record.value(), VALUE_HEADER, demanded);
        writer.write(record, out);
    }

    private void decode(MutableRecord record, Slice data, byte[] headerName, boolean strict) {
        int header = record.lastHeader(headerName);
        var frame = data.isNull() || failed
                ? null
                : SchemaId.frame(buffer(data), header < 0 ? null : buffer(record.headerValue(header)));
        if (frame == null) {
            return;
        }
        try {
            if (decoder == null) {
                decoder = Registries.codecs().decoder(registry);
            }
            data.set(decoder.toJson(frame, Integer.MAX_VALUE).getBytes(StandardCharsets.UTF_8));
            // The header would make a consumer of a copy take the JSON for a payload.
            record.removeHeaders(headerName);
        } catch (TakhinException e) {
            boolean ofRecord =
                    e.error().code() == ErrorCode.NOT_FOUND || e.error().code() == ErrorCode.BAD_DATA;
            if (ofRecord && strict) {
                throw TakhinException.of(
                                e.error().code(),
                                "can't decode offset " + record.offset() + " of "
                                        + record.topic().text() + "-" + record.partition() + ": "
                                        + e.error().message(),
                                e)
                        .withHint("read it without --decode, or continue after it with: -p " + record.partition()
                                + " --from " + (record.offset() + 1));
            }
            if (!ofRecord && demanded) {
                throw e;
            }
            failed = !ofRecord;
        }
    }

    private static ByteBuffer buffer(Slice slice) {
        return ByteBuffer.wrap(slice.array(), slice.offset(), slice.size());
    }

    @Override
    public void end(ByteSink out) {
        writer.end(out);
    }
}
