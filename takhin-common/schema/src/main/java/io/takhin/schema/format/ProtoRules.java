package io.takhin.schema.format;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.HashSet;
import java.util.Set;

/** The rules of Protobuf that its Java library does not check, but the libraries of other languages do. */
final class ProtoRules {

    private static final Set<JavaType> MAP_KEYS =
            Set.of(JavaType.INT, JavaType.LONG, JavaType.BOOLEAN, JavaType.STRING);
    private static final int IMPLEMENTATION_FIRST = 19_000;
    private static final int IMPLEMENTATION_LAST = 19_999;

    private ProtoRules() {}

    static void check(FileDescriptor file) {
        file.getMessageTypes().forEach(ProtoRules::check);
        file.getEnumTypes().forEach(ProtoRules::check);
    }

    private static void check(Descriptor message) {
        message.getNestedTypes().forEach(ProtoRules::check);
        message.getEnumTypes().forEach(ProtoRules::check);
        message.getFields().forEach(ProtoRules::check);
        message.getOneofs().forEach(oneOf -> require(oneOf.getFieldCount() > 0, oneOf.getFullName(), "has no field"));
        require(
                !message.getOptions().getMapEntry()
                        || (message.getContainingType() != null
                                && message.getContainingType().getFields().stream()
                                        .anyMatch(field -> field.isMapField()
                                                && field.getMessageType().equals(message))),
                message.getFullName(),
                "must not set the option map_entry");
    }

    private static void check(FieldDescriptor field) {
        var message = field.getContainingType();
        var name = field.getFullName();
        int number = field.getNumber();
        require(
                number <= ProtoReader.NUMBER_MAX && (number < IMPLEMENTATION_FIRST || number > IMPLEMENTATION_LAST),
                name,
                "has the invalid number " + number);
        require(!message.isReservedNumber(number), name, "has the reserved number " + number);
        require(!message.isReservedName(field.getName()), name, "has a reserved name");
        require(!field.hasDefaultValue() || !isProto3(field.getFile()), name, "can't have a default in proto3");
        require(
                !field.isMapField()
                        || MAP_KEYS.contains(
                                field.getMessageType().getFields().getFirst().getJavaType()),
                name,
                "needs an integer, a bool or a string as its key");
    }

    private static void check(EnumDescriptor type) {
        require(
                !isProto3(type.getFile()) || type.getValues().getFirst().getNumber() == 0,
                type.getFullName(),
                "must begin with the value 0 in proto3");
        var numbers = new HashSet<Integer>();
        for (var value : type.getValues()) {
            require(
                    numbers.add(value.getNumber()) || type.getOptions().getAllowAlias(),
                    value.getFullName(),
                    "repeats the number " + value.getNumber() + " without the option allow_alias");
        }
    }

    static boolean isProto3(FileDescriptor file) {
        return file.toProto().getSyntax().equals("proto3");
    }

    private static void require(boolean valid, String name, String problem) {
        if (!valid) {
            throw new InvalidSchemaException(name + " " + problem);
        }
    }
}
