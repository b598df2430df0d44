package io.takhin.common.json;

import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** Maps values to the calls of a Jackson generator. */
final class JsonWriter {

    private JsonWriter() {}

    @SuppressWarnings(
            "IfChainToSwitch") // a switch over patterns generates a class at run time, which costs a client 12 ms
    static void write(JsonGenerator out, @Nullable Object value) {
        if (value == null) {
            out.writeNull();
        } else if (value instanceof String text) {
            out.writeString(text);
        } else if (value instanceof Record record && !(value instanceof TextForm)) {
            writeRecord(out, record);
        } else if (value instanceof Integer number) {
            out.writeNumber(number);
        } else if (value instanceof Long number) {
            out.writeNumber(number);
        } else if (value instanceof Double number) {
            out.writeNumber(number);
        } else if (value instanceof Boolean truth) {
            out.writeBoolean(truth);
        } else if (value instanceof byte[] bytes) {
            out.writeBinary(bytes);
        } else if (value instanceof Enum<?> constant) {
            out.writeString(RecordShape.enumName(constant));
        } else if (value instanceof Collection<?> list) {
            writeList(out, list);
        } else if (value instanceof Map<?, ?> map) {
            writeMap(out, map);
        } else if (value instanceof TextForm text) {
            out.writeString(text.toString());
        } else {
            throw new IllegalArgumentException("no JSON mapping for " + value.getClass());
        }
    }

    private static void writeList(JsonGenerator out, Collection<?> list) {
        out.writeStartArray();
        for (var element : list) {
            write(out, element);
        }
        out.writeEndArray();
    }

    private static void writeMap(JsonGenerator out, Map<?, ?> map) {
        out.writeStartObject();
        for (var entry : map.entrySet()) {
            out.writeName(String.valueOf(entry.getKey()));
            write(out, entry.getValue());
        }
        out.writeEndObject();
    }

    private static void writeRecord(JsonGenerator out, Record record) {
        out.writeStartObject();
        if (RecordShape.sealedParent(record.getClass()) != null) {
            out.writeName("type");
            out.writeString(RecordShape.typeName(record.getClass()));
        }
        for (var component : RecordShape.of(record.getClass()).components()) {
            var value = component.of(record);
            if (value != null) {
                out.writeName(component.name());
                write(out, value);
            } else if (!component.nullable()) {
                throw new IllegalArgumentException(record.getClass() + "." + component.name() + " is null");
            }
        }
        out.writeEndObject();
    }
}
