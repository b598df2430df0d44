package io.takhin.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/**
 * Compares two Protobuf files by the rules in "Updating a Message Type" of Protobuf's language guide. Messages match by
 * name and fields by number. The types of fields are compared too, also those from imported files.
 */
final class ProtoCompatibility {

    private record Pair(Descriptor reader, Descriptor writer) {}

    private final List<Incompatibility> problems = new ArrayList<>();
    private final Set<Pair> seen = new HashSet<>();
    private final Deque<Pair> pending = new ArrayDeque<>();

    private ProtoCompatibility() {}

    static List<Incompatibility> problems(FileDescriptor reader, FileDescriptor writer) {
        if (!reader.getPackage().equals(writer.getPackage())) {
            return List.of(new Incompatibility(
                    "package",
                    "PACKAGE_CHANGED",
                    "the reader has \"" + reader.getPackage() + "\", the writer \"" + writer.getPackage() + "\""));
        }
        var comparison = new ProtoCompatibility();
        comparison.types(reader.getMessageTypes(), writer.getMessageTypes());
        while (!comparison.pending.isEmpty()) {
            var pair = comparison.pending.removeFirst();
            comparison.message(pair.reader, pair.writer);
        }
        return List.copyOf(comparison.problems);
    }

    private void types(List<Descriptor> readers, List<Descriptor> writers) {
        for (var writer : writers) {
            // The name of a map's entry follows that of its field, which may change.
            if (!writer.getOptions().getMapEntry()) {
                readers.stream()
                        .filter(reader -> reader.getName().equals(writer.getName()))
                        .findFirst()
                        .ifPresentOrElse(
                                reader -> compareLater(reader, writer),
                                () -> add(writer.getFullName(), "MESSAGE_REMOVED", "the reader lacks this message"));
            }
        }
    }

    private void compareLater(Descriptor reader, Descriptor writer) {
        var pair = new Pair(reader, writer);
        if (seen.add(pair)) {
            pending.add(pair);
        }
    }

    private void message(Descriptor reader, Descriptor writer) {
        types(reader.getNestedTypes(), writer.getNestedTypes());
        for (var written : writer.getFields()) {
            var read = reader.findFieldByNumber(written.getNumber());
            var oneOf = written.getRealContainingOneof();
            if (read != null) {
                field(read, written);
            } else if (written.isRequired()) {
                add(written.getFullName(), "REQUIRED_FIELD_REMOVED", "the reader lacks this required field");
            } else if (oneOf != null && hasOneOf(reader, oneOf.getName())) {
                add(
                        written.getFullName(),
                        "ONEOF_FIELD_REMOVED",
                        "the reader's oneof " + oneOf.getName() + " lacks it");
            }
        }
        for (var read : reader.getFields()) {
            var written = writer.findFieldByNumber(read.getNumber());
            if (read.isRequired() && (written == null || !written.isRequired())) {
                add(read.getFullName(), "REQUIRED_FIELD_ADDED", "the reader requires it, but the writer does not");
            }
        }
        reader.getRealOneofs().forEach(oneOf -> oneOf(oneOf, writer));
    }

    private static boolean hasOneOf(Descriptor message, String name) {
        return message.getRealOneofs().stream()
                .anyMatch(oneOf -> oneOf.getName().equals(name));
    }

    /** A reader keeps only one field of a oneof, so a writer must not be able to set two. */
    private void oneOf(OneofDescriptor read, Descriptor writer) {
        var written = read.getFields().stream()
                .map(field -> writer.findFieldByNumber(field.getNumber()))
                .filter(Objects::nonNull)
                .toList();
        long independent = written.stream()
                .map(field -> field.getContainingOneof() == null ? field : field.getContainingOneof())
                .distinct()
                .count();
        if (independent > 1) {
            add(
                    read.getFullName(),
                    "MULTIPLE_FIELDS_MOVED_TO_ONEOF",
                    "the writer can set several of "
                            + written.stream().map(FieldDescriptor::getName).toList());
        }
    }

    private void field(FieldDescriptor read, FieldDescriptor written) {
        var change =
                "the writer's " + ProtoPrinter.typeName(written) + " can't be read as " + ProtoPrinter.typeName(read);
        boolean named = read.toProto().hasTypeName() && written.toProto().hasTypeName();
        if (encoding(read) != encoding(written) || read.isMapField() != written.isMapField()) {
            boolean scalars =
                    !read.toProto().hasTypeName() && !written.toProto().hasTypeName();
            add(read.getFullName(), scalars ? "FIELD_SCALAR_KIND_CHANGED" : "FIELD_KIND_CHANGED", change);
        } else if (named && !read.isMapField() && !ProtoPrinter.typeName(read).equals(ProtoPrinter.typeName(written))) {
            add(read.getFullName(), "FIELD_NAMED_TYPE_CHANGED", change);
        } else if (read.isRepeated() != written.isRepeated() && (read.isPackable() || written.isPackable())) {
            add(read.getFullName(), "FIELD_NUMERIC_LABEL_CHANGED", "only one of the schemas repeats this number");
        } else if (read.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
            compareLater(read.getMessageType(), written.getMessageType());
        }
    }

    /** Returns the same type for all types that can read each other's values. */
    private static FieldDescriptor.Type encoding(FieldDescriptor field) {
        return switch (field.getType()) {
            case INT32, UINT32, INT64, UINT64, BOOL, ENUM -> FieldDescriptor.Type.INT64;
            case SINT32, SINT64 -> FieldDescriptor.Type.SINT64;
            case FIXED32, SFIXED32 -> FieldDescriptor.Type.FIXED32;
            case FIXED64, SFIXED64 -> FieldDescriptor.Type.FIXED64;
            case STRING, BYTES -> FieldDescriptor.Type.BYTES;
            case FLOAT, DOUBLE, MESSAGE, GROUP -> field.getType();
        };
    }

    private void add(String path, String rule, String message) {
        problems.add(new Incompatibility(path, rule, message));
    }
}
