package io.takhin.cli.record.json;

import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import tools.jackson.core.JsonGenerator;

/** Writes each record as a line of JSON from which {@link JsonlReader} restores the same record. */
public final class JsonlWriter implements RecordWriter {

    @Override
    public void write(MutableRecord record, ByteSink out) {
        try (var json = JsonText.generator(out)) {
            json.writeStartObject();
            json.writeName("topic");
            writeName(record.topic(), json);
            json.writeNumberProperty("partition", record.partition());
            json.writeNumberProperty("offset", record.offset());
            json.writeNumberProperty("timestamp", record.timestampMs());
            json.writeStringProperty("timestampType", record.stampedByLog() ? "append" : "create");
            json.writeName("key");
            writeBytes(record.key(), json);
            json.writeName("value");
            writeBytes(record.value(), json);
            json.writeArrayPropertyStart("headers");
            for (int i = 0; i < record.headerCount(); i++) {
                json.writeStartArray();
                writeName(record.headerName(i), json);
                writeBytes(record.headerValue(i), json);
                json.writeEndArray();
            }
            json.writeEndArray();
            json.writeEndObject();
        }
        out.put('\n');
    }

    private static void writeName(Slice name, JsonGenerator json) {
        if (name.isUtf8()) {
            json.writeUTF8String(name.array(), name.offset(), name.size());
        } else {
            writeBytes(name, json);
        }
    }

    private static void writeBytes(Slice slice, JsonGenerator json) {
        if (slice.isNull()) {
            json.writeNull();
            return;
        }
        json.writeStartObject();
        if (slice.isUtf8()) {
            json.writeName("utf8");
            json.writeUTF8String(slice.array(), slice.offset(), slice.size());
        } else {
            json.writeName("b64");
            json.writeBinary(slice.array(), slice.offset(), slice.size());
        }
        json.writeEndObject();
    }
}
