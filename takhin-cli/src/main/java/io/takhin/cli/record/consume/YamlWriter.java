package io.takhin.cli.record.consume;

import io.takhin.cli.output.Documents;
import io.takhin.cli.record.data.ByteSink;
import io.takhin.cli.record.data.MutableRecord;
import io.takhin.cli.record.data.RecordWriter;
import io.takhin.cli.record.data.Slice;
import java.io.ByteArrayOutputStream;
import java.util.Base64;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.dataformat.yaml.YAMLFactory;

/** Writes records as the items of one YAML list, with the members that {@code -o jsonl} has. */
final class YamlWriter implements RecordWriter {

    private final YAMLFactory factory = Documents.yamlFactory();

    @Override
    public void write(MutableRecord record, ByteSink out) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = factory.createGenerator(ObjectWriteContext.empty(), bytes)) {
            generator.writeStartArray();
            generator.writeStartObject();
            generator.writeStringProperty("topic", record.topic().text());
            generator.writeNumberProperty("partition", record.partition());
            generator.writeNumberProperty("offset", record.offset());
            generator.writeNumberProperty("timestamp", record.timestampMs());
            generator.writeStringProperty("timestampType", record.stampedByLog() ? "append" : "create");
            write(generator, "key", record.key());
            write(generator, "value", record.value());
            generator.writeArrayPropertyStart("headers");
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
        }
        out.put(bytes.toByteArray());
    }

    private static void write(JsonGenerator generator, String name, Slice slice) {
        generator.writeName(name);
        write(generator, slice);
    }

    private static void write(JsonGenerator generator, Slice slice) {
        if (slice.isNull()) {
            generator.writeNull();
            return;
        }
        generator.writeStartObject();
        if (slice.isUtf8()) {
            generator.writeStringProperty("utf8", slice.text());
        } else {
            generator.writeStringProperty("b64", Base64.getEncoder().encodeToString(slice.copy()));
        }
        generator.writeEndObject();
    }
}
