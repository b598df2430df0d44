package io.takhin.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.ServiceDescriptor;
import com.google.protobuf.Message;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Prints the canonical text of a Protobuf file, from which {@link ProtoReader} gets an equal descriptor. */
final class ProtoPrinter {

    private final StringBuilder out = new StringBuilder();
    private final FileDescriptor file;
    private final ProtoOptions options;
    private int depth;

    /** Whether the next line is the first of a block or follows an empty line. */
    private boolean separated = true;

    private ProtoPrinter(FileDescriptor file) {
        this.file = file;
        this.options = new ProtoOptions(file);
    }

    static String print(FileDescriptor file) {
        var printer = new ProtoPrinter(file);
        printer.file();
        return printer.out.toString();
    }

    /** The full name of a field's message or enum, or the keyword of its scalar type. */
    static String typeName(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case MESSAGE -> field.getMessageType().getFullName();
            case ENUM -> field.getEnumType().getFullName();
            default -> ProtoReader.keyword(field.getType().toProto());
        };
    }

    private void file() {
        var proto = file.toProto();
        line("syntax = \"" + (ProtoRules.isProto3(file) ? "proto3" : "proto2") + "\";");
        if (!file.getPackage().isEmpty()) {
            line("package " + file.getPackage() + ";");
        }
        var imports = new ArrayList<>(proto.getDependencyList());
        var publics = proto.getPublicDependencyList().stream()
                .sorted()
                .map(imports::get)
                .toList();
        var weaks = proto.getWeakDependencyList().stream()
                .sorted()
                .map(imports::get)
                .toList();
        imports.removeIf(name -> publics.contains(name) || weaks.contains(name));
        section(imports, "import ");
        section(publics, "import public ");
        section(weaks, "import weak ");
        if (!options.print(proto.getOptions()).isEmpty()) {
            separate();
            statements(proto.getOptions());
        }
        file.getMessageTypes().forEach(this::message);
        file.getEnumTypes().forEach(this::enumeration);
        extensions(file.getExtensions());
        file.getServices().forEach(this::service);
    }

    private void section(List<String> names, String keyword) {
        if (!names.isEmpty()) {
            separate();
            names.forEach(name -> line(keyword + ProtoOptions.quoted(name) + ";"));
        }
    }

    private void message(Descriptor message) {
        separate();
        block("message " + message.getName(), () -> members(message));
    }

    private void members(Descriptor message) {
        var proto = message.toProto();
        statements(proto.getOptions());
        proto.getReservedRangeList()
                .forEach(range ->
                        line("reserved " + range(range.getStart(), range.getEnd() - 1, ProtoReader.NUMBER_MAX) + ";"));
        proto.getReservedNameList().forEach(name -> line("reserved " + ProtoOptions.quoted(name) + ";"));
        Set<Descriptor> implied = message.getFields().stream()
                .flatMap(field -> impliedType(field).stream())
                .collect(Collectors.toSet());
        var nested = message.getNestedTypes().stream()
                .filter(type -> !implied.contains(type))
                .collect(Collectors.toCollection(ArrayDeque::new));
        var printed = new HashSet<Integer>();
        for (var field : message.getFields()) {
            var oneOf = field.getRealContainingOneof();
            if (oneOf == null) {
                typesBefore(field, nested);
                field(field);
            } else if (printed.add(oneOf.getIndex())) {
                oneOf.getFields().forEach(member -> typesBefore(member, nested));
                block("oneof " + oneOf.getName(), () -> {
                    statements(oneOf.toProto().getOptions());
                    oneOf.getFields().forEach(this::field);
                });
            }
        }
        for (var range : proto.getExtensionRangeList()) {
            line("extensions " + range(range.getStart(), range.getEnd() - 1, ProtoReader.NUMBER_MAX)
                    + bracketed(options.print(range.getOptions())) + ";");
        }
        nested.forEach(this::message);
        message.getEnumTypes().forEach(this::enumeration);
        extensions(message.getExtensions());
    }

    /** The nested type that the declaration of a map or a group defines. */
    private static Optional<Descriptor> impliedType(FieldDescriptor field) {
        return field.isMapField() || field.getType() == FieldDescriptor.Type.GROUP
                ? Optional.of(field.getMessageType())
                : Optional.empty();
    }

    /** Prints the messages that precede a field's implied type, so that all nested types keep their indexes. */
    private void typesBefore(FieldDescriptor field, Deque<Descriptor> nested) {
        int index = impliedType(field).map(Descriptor::getIndex).orElse(-1);
        while (!nested.isEmpty() && nested.getFirst().getIndex() < index) {
            message(nested.removeFirst());
        }
    }

    private void field(FieldDescriptor field) {
        if (field.getType() == FieldDescriptor.Type.GROUP) {
            var type = field.getMessageType();
            block(label(field) + "group " + type.getName() + " = " + field.getNumber(), () -> members(type));
            return;
        }
        var proto = field.toProto();
        var settings = new ArrayList<String>();
        if (field.hasDefaultValue()) {
            settings.add("default = " + defaultValue(field));
        }
        if (proto.hasJsonName() && !proto.getJsonName().equals(ProtoReader.camelCase(field.getName()))) {
            settings.add("json_name = " + ProtoOptions.quoted(proto.getJsonName()));
        }
        settings.addAll(options.print(proto.getOptions()));
        var type = field.isMapField()
                ? field.getMessageType().getFields().stream()
                        .map(ProtoPrinter::reference)
                        .collect(Collectors.joining(", ", "map<", ">"))
                : label(field) + reference(field);
        line(type + " " + field.getName() + " = " + field.getNumber() + bracketed(settings) + ";");
    }

    private static String defaultValue(FieldDescriptor field) {
        return switch (field.getJavaType()) {
            case STRING, BYTE_STRING -> ProtoOptions.literal(field, field.getDefaultValue());
            // Wire does not read the plus sign of an exponent.
            default -> field.toProto().getDefaultValue().replace("+", "");
        };
    }

    private static String reference(FieldDescriptor field) {
        return (field.toProto().hasTypeName() ? "." : "") + typeName(field);
    }

    private String label(FieldDescriptor field) {
        if (field.isRepeated()) {
            return "repeated ";
        }
        if (field.isRequired()) {
            return "required ";
        }
        boolean optional = ProtoRules.isProto3(file)
                ? field.toProto().getProto3Optional()
                : field.getRealContainingOneof() == null;
        return optional ? "optional " : "";
    }

    private void extensions(List<FieldDescriptor> fields) {
        for (var field : fields) {
            separate();
            block("extend ." + field.getContainingType().getFullName(), () -> field(field));
        }
    }

    private void enumeration(EnumDescriptor type) {
        var proto = type.toProto();
        separate();
        block("enum " + type.getName(), () -> {
            statements(proto.getOptions());
            proto.getReservedRangeList()
                    .forEach(range ->
                            line("reserved " + range(range.getStart(), range.getEnd(), Integer.MAX_VALUE) + ";"));
            proto.getReservedNameList().forEach(name -> line("reserved " + ProtoOptions.quoted(name) + ";"));
            for (var value : proto.getValueList()) {
                line(value.getName() + " = " + value.getNumber() + bracketed(options.print(value.getOptions())) + ";");
            }
        });
    }

    private void service(ServiceDescriptor service) {
        separate();
        block("service " + service.getName(), () -> {
            statements(service.toProto().getOptions());
            for (var method : service.getMethods()) {
                var head = "rpc " + method.getName() + " (" + (method.isClientStreaming() ? "stream ." : ".")
                        + method.getInputType().getFullName() + ") returns ("
                        + (method.isServerStreaming() ? "stream ." : ".")
                        + method.getOutputType().getFullName() + ")";
                if (options.print(method.toProto().getOptions()).isEmpty()) {
                    line(head + ";");
                } else {
                    block(head, () -> statements(method.toProto().getOptions()));
                }
            }
        });
    }

    private static String range(int first, int last, int max) {
        return first == last
                ? Integer.toString(first)
                : first + " to " + (last == max ? "max" : Integer.toString(last));
    }

    private static String bracketed(List<String> settings) {
        return settings.isEmpty() ? "" : " [" + String.join(", ", settings) + "]";
    }

    private void statements(Message values) {
        options.print(values).forEach(option -> line("option " + option + ";"));
    }

    private void block(String head, Runnable body) {
        line(head + " {");
        depth++;
        separated = true;
        body.run();
        depth--;
        line("}");
    }

    private void separate() {
        if (!separated) {
            out.append('\n');
            separated = true;
        }
    }

    private void line(String text) {
        out.repeat("  ", depth).append(text).append('\n');
        separated = false;
        if (out.length() > ParsedSchema.CHARS_MAX) {
            throw new InvalidSchemaException("the schema has more than " + ParsedSchema.CHARS_MAX
                    + " characters with the full names of its types");
        }
    }
}
