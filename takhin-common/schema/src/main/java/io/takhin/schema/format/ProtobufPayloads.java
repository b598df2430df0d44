package io.takhin.schema.format;

import com.google.protobuf.ByteString;
import com.google.protobuf.BytesValue;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TypeRegistry;
import com.google.protobuf.WireFormat;
import com.google.protobuf.util.JsonFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Protobuf messages, in the JSON mapping of proto3. A payload starts with the path to its message type in the file: a
 * count and indexes, or a count of 0 for the first type.
 */
final class ProtobufPayloads extends PayloadFormat {

    private static final String ANY = "google.protobuf.Any";

    /** The member that names the message of a record, unless that is the first of the file. */
    private static final String TYPE = "@type";

    private static final String AS_BYTES = "/google.protobuf.BytesValue";

    /** The bytes, and a string of them while it is decoded. */
    private static final long CHECKED_PER_BYTE = 5;

    /** What a built and printed message takes, with the copy for its unknown types. */
    private static final long BUILT_PER_BYTE = 12;

    private static final long BUILT_PER_FIELD = 300;
    private static final int FIELD_STEPS = 20;

    private final FileDescriptor file;
    private final TypeRegistry types;

    ProtobufPayloads(FileDescriptor file) {
        this.file = file;
        this.types = TypeRegistry.newBuilder()
                .add(file.getMessageTypes())
                .add(BytesValue.getDescriptor())
                .build();
    }

    private Descriptor type(CodedInputStream in) throws IOException {
        int count = in.readSInt32();
        var type = chosen(file.getMessageTypes(), count == 0 ? 0 : count < 0 ? -1 : in.readSInt32());
        for (int i = 1; i < count; i++) {
            type = chosen(type.getNestedTypes(), in.readSInt32());
        }
        return type;
    }

    private static Descriptor chosen(List<Descriptor> types, int index) {
        if (index < 0 || index >= types.size()) {
            throw new IllegalArgumentException("it does not start with the index of a message of the schema");
        }
        return types.get(index);
    }

    @Override
    void validate(byte[] bytes, int offset) throws IOException {
        var _ = count(bytes, offset);
    }

    private long count(byte[] bytes, int offset) throws IOException {
        Allowance.current().hold(CHECKED_PER_BYTE * bytes.length);
        var in = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
        return fields(type(in), in, 0);
    }

    /** Checks a message without building it, which takes up to a hundred times its size, and counts its fields. */
    private static long fields(Descriptor type, CodedInputStream in, int depth) throws IOException {
        requireDepth(depth);
        var present = new BitSet();
        long count = 0;
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            var field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            // Libraries pass on the fields of newer schemas, so an unknown number is valid.
            if (field == null || field.getType() == FieldDescriptor.Type.GROUP) {
                if (!in.skipField(tag)) {
                    throw new IllegalArgumentException("it ends a group that has not begun");
                }
                count++;
            } else {
                count += value(field, tag, in, depth);
            }
            if (field != null) {
                present.set(field.getIndex());
            }
        }
        Allowance.current().work(FIELD_STEPS * (1L + type.getFields().size()));
        for (var field : type.getFields()) {
            if (field.isRequired() && !present.get(field.getIndex())) {
                throw new IllegalArgumentException(field.getFullName() + ": the required field is missing");
            }
        }
        return count;
    }

    private static long value(FieldDescriptor field, int tag, CodedInputStream in, int depth) throws IOException {
        int wanted = field.getLiteType().getWireType();
        int found = WireFormat.getTagWireType(tag);
        boolean packed = field.isPackable() && found == WireFormat.WIRETYPE_LENGTH_DELIMITED;
        if (found != wanted && !packed) {
            throw new IllegalArgumentException(field.getFullName() + ": the value is not of the field's type");
        }
        long count = 1;
        if (packed || field.getType() == FieldDescriptor.Type.MESSAGE) {
            int outer = in.pushLimit(in.readRawVarint32());
            if (!packed) {
                count += fields(field.getMessageType(), in, depth + 1);
            }
            for (; !in.isAtEnd(); count++) {
                in.skipField(tag - found + wanted);
            }
            in.popLimit(outer);
        } else if (field.needsUtf8Check()) {
            in.readStringRequireUtf8();
        } else {
            in.skipField(tag);
        }
        return count;
    }

    @Override
    void decode(byte[] bytes, int offset, LimitedText out) throws IOException {
        long fields = count(bytes, offset);
        // Each field takes at least three characters, with its separator.
        if (fields > out.charsMax() / 3) {
            throw new IllegalArgumentException("its text is longer than " + out.charsMax() + " characters");
        }
        Allowance.current().hold(BUILT_PER_BYTE * bytes.length + BUILT_PER_FIELD * fields);
        var in = CodedInputStream.newInstance(bytes, offset, bytes.length - offset);
        var type = type(in);
        var message = withKnownTypes(DynamicMessage.parseFrom(type, in), true, 0);
        var text = new LimitedText(out.charsMax());
        JsonFormat.printer()
                .usingTypeRegistry(types)
                .alwaysPrintFieldsWithNoPresence()
                .omittingInsignificantWhitespace()
                .appendTo(message, text);
        // The library escapes characters such as = and <, which a search would then miss.
        var json = text.toString();
        if (!type.equals(file.getMessageTypes().getFirst()) && json.startsWith("{")) {
            json = "{\"" + TYPE + "\":\"" + type.getFullName() + "\"" + (json.equals("{}") ? "" : ",")
                    + json.substring(1);
        }
        PayloadJson.compact(json.getBytes(StandardCharsets.UTF_8), 0, out);
    }

    /**
     * Makes each Any whose type is not in the schema a BytesValue, because the library refuses to print it; or undoes
     * that.
     */
    private Message withKnownTypes(Message message, boolean wrap, int depth) throws InvalidProtocolBufferException {
        var type = message.getDescriptorForType();
        var changed = message.toBuilder();
        if (type.getFullName().equals(ANY)) {
            var url = (String) message.getField(type.findFieldByNumber(1));
            var value = (ByteString) message.getField(type.findFieldByNumber(2));
            var packed = types.find(url.substring(url.lastIndexOf('/') + 1));
            requireDepth(depth);
            if (!wrap && url.endsWith(AS_BYTES) && url.indexOf('/') < url.lastIndexOf('/')) {
                changed.setField(type.findFieldByNumber(1), url.substring(0, url.lastIndexOf('/')));
                changed.setField(
                        type.findFieldByNumber(2), BytesValue.parseFrom(value).getValue());
            } else if (packed == null && !url.isEmpty()) {
                changed.setField(type.findFieldByNumber(1), url + AS_BYTES);
                changed.setField(type.findFieldByNumber(2), BytesValue.of(value).toByteString());
            } else if (packed != null) {
                changed.setField(
                        type.findFieldByNumber(2),
                        withKnownTypes(DynamicMessage.parseFrom(packed, value), wrap, depth + 1)
                                .toByteString());
            }
            return changed.build();
        }
        for (var field : message.getAllFields().entrySet()) {
            if (field.getValue() instanceof Message inner) {
                changed.setField(field.getKey(), withKnownTypes(inner, wrap, depth + 1));
            } else if (field.getValue() instanceof List<?> items && items.getFirst() instanceof Message) {
                for (int i = 0; i < items.size(); i++) {
                    changed.setRepeatedField(
                            field.getKey(), i, withKnownTypes((Message) items.get(i), wrap, depth + 1));
                }
            }
        }
        return changed.build();
    }

    @Override
    Encoding encoding(@Nullable String message) {
        var usual = named(message);
        var parser = JsonFormat.parser().usingTypeRegistry(types);
        return json -> {
            // The library's own parser accepts malformed JSON, and ignores what follows the first value.
            var tree = PayloadJson.read(json, 0);
            var type = tree instanceof ObjectNode object && object.has(TYPE)
                    ? named(object.remove(TYPE).asString(""))
                    : usual;
            if (message != null && !type.equals(usual)) {
                throw new IllegalArgumentException("it is a " + type.getFullName() + ", not a " + usual.getFullName());
            }
            var builder = DynamicMessage.newBuilder(type);
            parser.merge(tree.toString(), builder);
            var bytes = new ByteArrayOutputStream();
            var out = CodedOutputStream.newInstance(bytes);
            for (int number : path(type)) {
                out.writeSInt32NoTag(number);
            }
            withKnownTypes(builder.build(), false, 0).writeTo(out);
            out.flush();
            return bytes.toByteArray();
        };
    }

    private static List<Integer> path(Descriptor type) {
        var path = new ArrayList<Integer>();
        for (var each = type; each != null; each = each.getContainingType()) {
            path.addFirst(each.getIndex());
        }
        if (!path.equals(List.of(0))) {
            path.addFirst(path.size());
        }
        return path;
    }

    private Descriptor named(@Nullable String message) {
        var all = file.getMessageTypes().stream()
                .flatMap(ProtobufPayloads::withNested)
                .toList();
        return all.stream()
                .filter(each -> message == null
                        || each.getFullName().equals(message)
                        || each.getFullName().equals(file.getPackage() + "." + message))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException(
                        all.isEmpty()
                                ? "it has no message"
                                : "it has no message " + message + ", only "
                                        + all.stream()
                                                .map(Descriptor::getFullName)
                                                .collect(Collectors.joining(", "))));
    }

    private static Stream<Descriptor> withNested(Descriptor type) {
        return type.getOptions().getMapEntry()
                ? Stream.empty()
                : Stream.concat(Stream.of(type), type.getNestedTypes().stream().flatMap(ProtobufPayloads::withNested));
    }
}
