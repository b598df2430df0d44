package io.takhin.schema;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.AnyProto;
import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.Message;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import java.io.IOException;
import java.io.StringWriter;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Decodes Protobuf messages to JSON, with the names and number forms of the proto3 JSON mapping. */
final class ProtobufFormat {

    private static final JsonFactory JSON = new JsonFactory();

    /** Files that every schema can import without a reference. */
    private static final List<FileDescriptor> STANDARD = List.of(
            AnyProto.getDescriptor(),
            DurationProto.getDescriptor(),
            EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(),
            StructProto.getDescriptor(),
            TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor());

    private ProtobufFormat() {}

    static PayloadFormat of(Registry.Schema schema, Registry registry) throws IOException {
        var files = new HashMap<String, FileDescriptor>();
        STANDARD.forEach(file -> files.put(file.getName(), file));
        var file = file(schema, registry, files);
        return (bytes, offset, length, charsMax) -> {
            var in = CodedInputStream.newInstance(bytes, offset, length);
            return json(DynamicMessage.parseFrom(type(file, in), in), charsMax);
        };
    }

    private static FileDescriptor file(Registry.Schema schema, Registry registry, Map<String, FileDescriptor> files)
            throws IOException {
        for (var reference : schema.references()) {
            if (!files.containsKey(reference.name())) {
                files.put(reference.name(), file(registry.schema(reference), registry, files));
            }
        }
        var proto = FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.text()));
        var imports = proto.getDependencyList().stream()
                .filter(files::containsKey)
                .map(files::get)
                .toArray(FileDescriptor[]::new);
        try {
            return FileDescriptor.buildFrom(proto, imports);
        } catch (DescriptorValidationException e) {
            throw new IOException("invalid schema: " + e.getMessage(), e);
        }
    }

    /** The payload starts with the path to the message type: a count and indexes; a count of 0 is the first type. */
    private static Descriptor type(FileDescriptor file, CodedInputStream in) throws IOException {
        int count = in.readSInt32();
        var type = file.getMessageTypes().get(count == 0 ? 0 : in.readSInt32());
        for (int i = 1; i < count; i++) {
            type = type.getNestedTypes().get(in.readSInt32());
        }
        return type;
    }

    private static String json(Message message, long charsMax) throws IOException {
        var text = new StringWriter() {
            @Override
            public void write(char[] chars, int offset, int count) {
                PayloadFormat.checkLength(getBuffer().length() + count, charsMax);
                super.write(chars, offset, count);
            }
        };
        try (var out = JSON.createGenerator(text)) {
            write(out, message);
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, Message message) throws IOException {
        out.writeStartObject();
        for (var field : message.getAllFields().entrySet()) {
            out.writeFieldName(field.getKey().getJsonName());
            if (field.getKey().isMapField()) {
                writeMap(out, (List<?>) field.getValue());
            } else if (field.getKey().isRepeated()) {
                out.writeStartArray();
                for (var item : (List<?>) field.getValue()) {
                    writeValue(out, field.getKey(), item);
                }
                out.writeEndArray();
            } else {
                writeValue(out, field.getKey(), field.getValue());
            }
        }
        out.writeEndObject();
    }

    private static void writeMap(JsonGenerator out, List<?> entries) throws IOException {
        out.writeStartObject();
        for (var item : entries) {
            var entry = (Message) item;
            var type = entry.getDescriptorForType();
            var key = type.findFieldByNumber(1);
            out.writeFieldName(unsigned(key, entry.getField(key)).toString());
            writeValue(out, type.findFieldByNumber(2), entry.getField(type.findFieldByNumber(2)));
        }
        out.writeEndObject();
    }

    private static void writeValue(JsonGenerator out, FieldDescriptor field, Object value) throws IOException {
        switch (field.getJavaType()) {
            case MESSAGE -> write(out, (Message) value);
            case ENUM -> out.writeString(((EnumValueDescriptor) value).getName());
            case BYTE_STRING -> out.writeBinary(((ByteString) value).toByteArray());
            case BOOLEAN -> out.writeBoolean((Boolean) value);
            case INT -> out.writeNumber(unsigned(field, value).toString());
            case FLOAT -> out.writeNumber((Float) value);
            case DOUBLE -> out.writeNumber((Double) value);
            case LONG, STRING -> out.writeString(unsigned(field, value).toString());
        }
    }

    /** Protobuf's library returns unsigned numbers as signed ones; all other values are returned unchanged. */
    private static Object unsigned(FieldDescriptor field, Object value) {
        return switch (field.getType()) {
            case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
            case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
            default -> value;
        };
    }
}
