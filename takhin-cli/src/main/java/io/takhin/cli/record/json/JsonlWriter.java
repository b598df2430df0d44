package io.takhin.cli.record.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import java.io.IOException;
import java.io.UncheckedIOException;

/** Writes each record as a line of JSON from which {@link JsonlReader} restores the same record. */
public final class JsonlWriter implements RecordWriter {

    @Override
    public void write(MutableRecord record, ByteSink out) {
        try (var json = JsonText.generator(out)) {
            json.writeStartObject();
            json.writeFieldName("topic");
            writeName(record.topic(), json);
            json.writeNumberField("partition", record.partition());
            json.writeNumberField("offset", record.offset());
            json.writeNumberField("timestamp", record.timestampMs());
            json.writeStringField("timestampType", record.stampedByLog() ? "append" : "create");
            json.writeFieldName("key");
            writeBytes(record.key(), json);
            json.writeFieldName("value");
            writeBytes(record.value(), json);
            json.writeArrayFieldStart("headers");
            for (int i = 0; i < record.headerCount(); i++) {
                json.writeStartArray();
                writeName(record.headerName(i), json);
                writeBytes(record.headerValue(i), json);
                json.writeEndArray();
            }
            json.writeEndArray();
            json.writeEndObject();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.put('\n');
    }

    private static void writeName(Slice name, JsonGenerator json) throws IOException {
        if (name.isUtf8()) {
            json.writeUTF8String(name.array(), name.offset(), name.size());
        } else {
            writeBytes(name, json);
        }
    }

    private static void writeBytes(Slice slice, JsonGenerator json) throws IOException {
        if (slice.isNull()) {
            json.writeNull();
            return;
        }
        json.writeStartObject();
        if (slice.isUtf8()) {
            json.writeFieldName("utf8");
            json.writeUTF8String(slice.array(), slice.offset(), slice.size());
        } else {
            json.writeFieldName("b64");
            json.writeBinary(slice.array(), slice.offset(), slice.size());
        }
        json.writeEndObject();
    }
}
