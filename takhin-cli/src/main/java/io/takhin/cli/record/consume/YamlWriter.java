package io.takhin.cli.record.consume;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.takhin.cli.output.Documents;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Base64;

/** Writes records as the items of one YAML list, with the members that {@code -o jsonl} has. */
final class YamlWriter implements RecordWriter {

    private final YAMLFactory factory = Documents.yamlFactory();

    @Override
    public void write(MutableRecord record, ByteSink out) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = factory.createGenerator(bytes)) {
            generator.writeStartArray();
            generator.writeStartObject();
            generator.writeStringField("topic", record.topic().text());
            generator.writeNumberField("partition", record.partition());
            generator.writeNumberField("offset", record.offset());
            generator.writeNumberField("timestamp", record.timestampMs());
            generator.writeStringField("timestampType", record.stampedByLog() ? "append" : "create");
            write(generator, "key", record.key());
            write(generator, "value", record.value());
            generator.writeArrayFieldStart("headers");
            for (int i = 0; i < record.headerCount(); i++) {
                generator.writeStartArray();
                var headerName = record.headerName(i);
                if (headerName.isUtf8()) {
                    generator.writeString(headerName.text());
                } else {
                    write(generator, headerName);
                }
                write(generator, record.headerValue(i));
                generator.writeEndArray();
            }
            generator.writeEndArray();
            generator.writeEndObject();
            generator.writeEndArray();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.put(bytes.toByteArray());
    }

    private static void write(JsonGenerator generator, String name, Slice slice) throws IOException {
        generator.writeFieldName(name);
        write(generator, slice);
    }

    private static void write(JsonGenerator generator, Slice slice) throws IOException {
        if (slice.isNull()) {
            generator.writeNull();
            return;
        }
        generator.writeStartObject();
        if (slice.isUtf8()) {
            generator.writeStringField("utf8", slice.text());
        } else {
            generator.writeStringField("b64", Base64.getEncoder().encodeToString(slice.copy()));
        }
        generator.writeEndObject();
    }
}
