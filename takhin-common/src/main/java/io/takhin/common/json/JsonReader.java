package io.takhin.common.json;

import io.takhin.common.error.Causes;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;

/**
 * Maps the tokens of a Jackson parser to one value. Each method starts at the value's first token and ends at its last.
 */
final class JsonReader {

    private final JsonParser in;
    private final RecordJson.Unknown unknown;

    JsonReader(JsonParser in, RecordJson.Unknown unknown) {
        this.in = in;
        this.unknown = unknown;
    }

    Object read(Type type, String path) {
        if (type instanceof ParameterizedType generic) {
            var arguments = generic.getActualTypeArguments();
            var raw = (Class<?>) generic.getRawType();
            return Map.class.isAssignableFrom(raw) ? readMap(raw, arguments[1], path) : readList(arguments[0], path);
        }
        var raw = (Class<?>) type;
        if (raw.isEnum()) {
            return readEnum(raw, path);
        }
        if (TextForm.class.isAssignableFrom(raw)) {
            return readText(raw, path);
        }
        if (raw.isSealed()) {
            return readMember(raw, path);
        }
        return raw.isRecord() ? readRecord(raw, path) : readScalar(raw, path);
    }

    private Object readScalar(Class<?> type, String path) {
        if (type == String.class) {
            return text(path);
        }
        if (type == byte[].class) {
            return bytes(path);
        }
        if (type == boolean.class || type == Boolean.class) {
            if (in.currentToken() != JsonToken.VALUE_TRUE && in.currentToken() != JsonToken.VALUE_FALSE) {
                throw expected("true or false", path);
            }
            return in.currentToken() == JsonToken.VALUE_TRUE;
        }
        if (type == double.class || type == Double.class) {
            if (in.currentToken() != JsonToken.VALUE_NUMBER_INT && in.currentToken() != JsonToken.VALUE_NUMBER_FLOAT) {
                throw expected("a number", path);
            }
            return Double.parseDouble(in.getString());
        }
        if (type == int.class || type == Integer.class) {
            return (int) whole(Integer.MIN_VALUE, Integer.MAX_VALUE, path);
        }
        if (type == long.class || type == Long.class) {
            return whole(Long.MIN_VALUE, Long.MAX_VALUE, path);
        }
        throw new IllegalArgumentException("no JSON mapping for " + type);
    }

    private long whole(long min, long max, String path) {
        expect(JsonToken.VALUE_NUMBER_INT, "a whole number", path);
        try {
            long number = Long.parseLong(in.getString());
            if (number >= min && number <= max) {
                return number;
            }
        } catch (NumberFormatException e) {
            throw new JsonFormatException(path, in.getString() + " is out of range", e);
        }
        throw new JsonFormatException(path, in.getString() + " is out of range");
    }

    private byte[] bytes(String path) {
        expect(JsonToken.VALUE_STRING, "base64 text", path);
        try {
            return Base64.getDecoder().decode(in.getString());
        } catch (IllegalArgumentException e) {
            throw new JsonFormatException(path, "invalid base64: " + e.getMessage(), e);
        }
    }

    private Object readEnum(Class<?> type, String path) {
        var text = text(path);
        var constant = RecordShape.enumConstant(type, text);
        if (constant.isPresent()) {
            return constant.get();
        }
        var names = String.join(", ", RecordShape.enumNames(type));
        throw new JsonFormatException(path, "invalid value \"" + text + "\": expected one of " + names);
    }

    private Object readText(Class<?> type, String path) {
        var text = text(path);
        try {
            return type.getMethod("parse", String.class).invoke(null, text);
        } catch (InvocationTargetException e) {
            throw new JsonFormatException(
                    path, String.valueOf(e.getTargetException().getMessage()), e.getTargetException());
        } catch (NoSuchMethodException | IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }

    private Collection<Object> readList(Type elementType, String path) {
        expect(JsonToken.START_ARRAY, "a list", path);
        var list = new ArrayList<>();
        while (in.nextToken() != JsonToken.END_ARRAY) {
            list.add(read(elementType, path + "[" + list.size() + "]"));
        }
        return list;
    }

    private Map<String, Object> readMap(Class<?> mapType, Type valueType, String path) {
        expect(JsonToken.START_OBJECT, "an object", path);
        Map<String, Object> map = mapType == SortedMap.class ? new TreeMap<>() : new LinkedHashMap<>();
        while (in.nextToken() != JsonToken.END_OBJECT) {
            var key = wellFormed(path);
            in.nextToken();
            map.put(key, read(valueType, path + "." + key));
        }
        return map;
    }

    /** The writer puts the "type" member first; it selects the record for the other members. */
    private Object readMember(Class<?> sealed, String path) {
        expect(JsonToken.START_OBJECT, "an object", path);
        if (in.nextToken() != JsonToken.PROPERTY_NAME || !in.getString().equals("type")) {
            throw new JsonFormatException(path, "the first member must be \"type\"");
        }
        in.nextToken();
        var name = text(path + ".type");
        for (var member : sealed.getPermittedSubclasses()) {
            if (RecordShape.typeName(member).equals(name)) {
                return readComponents(RecordShape.of(member), path);
            }
        }
        throw new JsonFormatException(path, "unknown type \"" + name + "\"");
    }

    private Object readRecord(Class<?> type, String path) {
        expect(JsonToken.START_OBJECT, "an object", path);
        return readComponents(RecordShape.of(type), path);
    }

    private Object readComponents(RecordShape shape, String path) {
        var components = shape.components();
        var values = new @Nullable Object[components.size()];
        while (in.nextToken() != JsonToken.END_OBJECT) {
            var name = in.getString();
            int index = indexOf(components, name);
            var token = in.nextToken();
            if (index >= 0) {
                var component = components.get(index);
                values[index] =
                        token == JsonToken.VALUE_NULL ? null : read(component.type(), path + "." + component.name());
            } else if (unknown == RecordJson.Unknown.REFUSE) {
                throw new JsonFormatException(path, "unknown member \"" + name + "\"");
            } else {
                in.skipChildren();
            }
        }
        for (int i = 0; i < values.length; i++) {
            if (values[i] == null && !components.get(i).nullable()) {
                values[i] = absent(components.get(i), path);
            }
        }
        try {
            return shape.create(values);
        } catch (IllegalArgumentException e) {
            throw new JsonFormatException(path, Causes.text(e), e);
        }
    }

    private static int indexOf(List<RecordShape.Component> components, String name) {
        for (int i = 0; i < components.size(); i++) {
            if (components.get(i).name().equals(name)) {
                return i;
            }
        }
        return -1;
    }

    private static Object absent(RecordShape.Component component, String path) {
        if (component.type() instanceof ParameterizedType generic) {
            var raw = (Class<?>) generic.getRawType();
            if (raw == SortedMap.class) {
                return new TreeMap<>();
            }
            return Map.class.isAssignableFrom(raw) ? Map.of() : List.of();
        }
        if (component.type() == int.class) {
            return 0;
        }
        if (component.type() == long.class) {
            return 0L;
        }
        if (component.type() == double.class) {
            return 0.0;
        }
        if (component.type() == boolean.class) {
            return false;
        }
        throw new JsonFormatException(path, "member \"" + component.name() + "\" is missing");
    }

    private String text(String path) {
        expect(JsonToken.VALUE_STRING, "text", path);
        return wellFormed(path);
    }

    private void expect(JsonToken token, String what, String path) {
        if (in.currentToken() != token) {
            throw expected(what, path);
        }
    }

    private JsonFormatException expected(String what, String path) {
        return new JsonFormatException(path, "expected " + what + ", found " + found());
    }

    private String found() {
        return switch (in.currentToken()) {
            case null -> "nothing";
            case VALUE_STRING -> "text";
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> "a number";
            default -> in.currentToken().asString();
        };
    }

    private String wellFormed(String path) {
        var text = in.getString();
        if (RecordJson.hasLoneSurrogate(text)) {
            throw new JsonFormatException(path, "half a surrogate pair");
        }
        return text;
    }
}
