package io.takhin.cli.output;

import io.takhin.common.json.Json;
import io.takhin.common.json.RecordShape;
import io.takhin.common.json.TextForm;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Map;
import tools.jackson.core.JsonGenerator;

/** The JSON Schema (draft 2020-12) of {@code -o json}, derived from the printed record. */
public final class JsonSchema {

    private static final String DIALECT = "https://json-schema.org/draft/2020-12/schema";

    private final JsonGenerator out;

    private JsonSchema(JsonGenerator out) {
        this.out = out;
    }

    /** The schema of a record's document, with a line end. */
    public static byte[] of(String title, Class<? extends Record> type) {
        var bytes = new ByteArrayOutputStream();
        try (var generator = Json.indenting(bytes)) {
            generator.writeStartObject();
            generator.writeStringProperty("$schema", DIALECT);
            generator.writeStringProperty("title", title);
            new JsonSchema(generator).writeRecord(RecordShape.of(type), true, "");
            generator.writeEndObject();
        }
        bytes.write('\n');
        return bytes.toByteArray();
    }

    /** Writes the members of a schema into an object that the caller opened. Additional members are always allowed. */
    private void writeRecord(RecordShape shape, boolean outermost, String typeName) {
        writeDoc(RecordShape.doc(shape.type()));
        out.writeStringProperty("type", "object");
        out.writeObjectPropertyStart("properties");
        if (outermost) {
            out.writeObjectPropertyStart("schemaVersion");
            writeDoc("Increases only when a member changes its meaning; new members may be added at any time.");
            out.writeNumberProperty("const", Versioned.SCHEMA_VERSION);
            out.writeEndObject();
        }
        boolean changed = outermost && Versioned.derivesChanged(shape.type());
        if (changed) {
            out.writeObjectPropertyStart("changed");
            writeType(boolean.class, "Whether anything was changed, or in a dry run would be.");
            out.writeEndObject();
        }
        if (!typeName.isEmpty()) {
            out.writeObjectPropertyStart("type");
            out.writeStringProperty("const", typeName);
            out.writeEndObject();
        }
        for (var component : shape.components()) {
            out.writeObjectPropertyStart(component.name());
            writeType(component.type(), component.doc());
            out.writeEndObject();
        }
        out.writeEndObject();
        out.writeArrayPropertyStart("required");
        if (outermost) {
            out.writeString("schemaVersion");
        }
        if (changed) {
            out.writeString("changed");
        }
        if (!typeName.isEmpty()) {
            out.writeString("type");
        }
        for (var component : shape.components()) {
            if (!component.nullable()) {
                out.writeString(component.name());
            }
        }
        out.writeEndArray();
    }

    private void writeType(Type type, String doc) {
        if (type instanceof ParameterizedType generic) {
            writeDoc(doc);
            boolean map = Map.class.isAssignableFrom((Class<?>) generic.getRawType());
            var arguments = generic.getActualTypeArguments();
            out.writeStringProperty("type", map ? "object" : "array");
            out.writeObjectPropertyStart(map ? "additionalProperties" : "items");
            writeType(arguments[arguments.length - 1], "");
            out.writeEndObject();
            return;
        }
        var raw = (Class<?>) type;
        if (raw.isSealed()) {
            writeDoc(doc);
            writeMembers(raw);
        } else if (raw.isRecord() && !TextForm.class.isAssignableFrom(raw)) {
            writeRecord(RecordShape.of(raw), false, "");
        } else {
            writeDoc(doc);
            writeScalar(raw);
        }
    }

    private void writeMembers(Class<?> sealed) {
        out.writeArrayPropertyStart("oneOf");
        for (var member : sealed.getPermittedSubclasses()) {
            out.writeStartObject();
            writeRecord(RecordShape.of(member), false, RecordShape.typeName(member));
            out.writeEndObject();
        }
        out.writeEndArray();
    }

    private void writeScalar(Class<?> type) {
        if (type.isEnum()) {
            out.writeArrayPropertyStart("enum");
            for (var constant : type.getEnumConstants()) {
                out.writeString(RecordShape.enumName((Enum<?>) constant));
            }
            out.writeEndArray();
        } else if (type == byte[].class) {
            out.writeStringProperty("type", "string");
            out.writeStringProperty("contentEncoding", "base64");
        } else if (type == String.class || TextForm.class.isAssignableFrom(type)) {
            out.writeStringProperty("type", "string");
        } else if (type == boolean.class || type == Boolean.class) {
            out.writeStringProperty("type", "boolean");
        } else if (type == double.class || type == Double.class) {
            out.writeStringProperty("type", "number");
        } else {
            out.writeStringProperty("type", "integer");
        }
    }

    private void writeDoc(String doc) {
        if (!doc.isEmpty()) {
            out.writeStringProperty("description", doc);
        }
    }
}
