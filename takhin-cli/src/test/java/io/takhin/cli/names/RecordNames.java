package io.takhin.cli.names;

import io.takhin.cli.names.PublicName.Presence;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.common.json.RecordShape;
import io.takhin.common.json.TextForm;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/** Lists the members of a record's JSON by their paths, such as {@code admin topic.list reply.topics[].name}. */
final class RecordNames {

    private final List<PublicName> all = new ArrayList<>();
    private final Role role;

    private RecordNames(Role role) {
        this.role = role;
    }

    /** The members of a record or a sealed interface, at any depth, without an entry for the document itself. */
    static List<PublicName> of(String document, Role role, Class<?> type) {
        var names = new RecordNames(role);
        names.add(document, type);
        return names.all;
    }

    private void add(String path, Type type) {
        if (type instanceof ParameterizedType generic) {
            var arguments = generic.getActualTypeArguments();
            add(path + (arguments.length == 1 ? "[]" : "{}"), arguments[arguments.length - 1]);
        } else if (type instanceof Class<?> raw && raw.isEnum()) {
            RecordShape.enumNames(raw).forEach(value -> all.add(PublicName.value(path, role, value)));
        } else if (type instanceof Class<?> raw && raw.isSealed()) {
            for (var member : raw.getPermittedSubclasses()) {
                var variant = path + ":" + RecordShape.typeName(member);
                all.add(PublicName.optional(variant, role, "object"));
                add(variant, member);
            }
        } else if (type instanceof Class<?> raw && raw.isRecord() && !TextForm.class.isAssignableFrom(raw)) {
            for (var component : RecordShape.of(raw).components()) {
                var inner = path + "." + component.name();
                all.add(new PublicName(inner, role, presence(component), name(component.type())));
                add(inner, component.type());
            }
        }
    }

    private static Presence presence(RecordShape.Component component) {
        boolean hasDefault = component.type() instanceof ParameterizedType
                || (component.type() instanceof Class<?> raw && raw.isPrimitive());
        return component.nullable() ? Presence.OPTIONAL : hasDefault ? Presence.DEFAULTED : Presence.REQUIRED;
    }

    private static String name(Type type) {
        if (type instanceof ParameterizedType generic) {
            var arguments = generic.getActualTypeArguments();
            return (Collection.class.isAssignableFrom((Class<?>) generic.getRawType()) ? "list of " : "object of ")
                    + name(arguments[arguments.length - 1]);
        }
        var raw = (Class<?>) type;
        if (raw.isEnum()) {
            return "enum";
        }
        if (TextForm.class.isAssignableFrom(raw) || raw == String.class) {
            return "text";
        }
        if (raw.isRecord() || raw.isSealed()) {
            return "object";
        }
        if (raw == boolean.class || raw == Boolean.class) {
            return "boolean";
        }
        return raw == double.class || raw == Double.class ? "number" : raw == byte[].class ? "bytes" : "integer";
    }
}
