package io.takhin.common.config;

import io.takhin.common.json.RecordShape;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;

/** Parses and formats the values of keys. */
final class ValueForm {

    private ValueForm() {}

    /**
     * Parses a value; lists are separated by commas; maps are not supported here.
     *
     * @throws IllegalArgumentException with the problem, to be appended to the value
     */
    static Object parse(ConfigKey key, String text) {
        if (key.isList()) {
            return Arrays.stream(text.split(",", -1))
                    .map(String::trim)
                    .filter(item -> !item.isEmpty())
                    .toList();
        }
        var type = (Class<?>) key.type();
        if (type == String.class) {
            return text;
        }
        if (type == Path.class) {
            return path(text);
        }
        if (type == boolean.class) {
            return switch (text) {
                case "true" -> true;
                case "false" -> false;
                default -> throw new IllegalArgumentException("must be true or false");
            };
        }
        if (type == int.class) {
            return bounded(
                    key,
                    integer(text),
                    integer(orElse(key.setting().min(), "-2147483648")),
                    integer(orElse(key.setting().max(), "2147483647")));
        }
        if (type == Duration.class) {
            return bounded(
                    key,
                    Durations.parse(text),
                    Durations.parse(orElse(key.setting().min(), "0ms")),
                    Durations.parse(orElse(key.setting().max(), "99999d")));
        }
        if (type == DataSize.class) {
            return bounded(
                    key,
                    DataSize.parse(text),
                    DataSize.parse(orElse(key.setting().min(), "0B")),
                    DataSize.parse(orElse(key.setting().max(), "1048576TiB")));
        }
        if (type == HostPort.class) {
            return HostPort.parse(text);
        }
        return RecordShape.enumConstant(type, text)
                .orElseThrow(() -> new IllegalArgumentException(
                        "must be one of " + String.join(", ", RecordShape.enumNames(type))));
    }

    /** Formats a value so that it can be parsed again; not for lists and maps. */
    static String format(Object value) {
        return switch (value) {
            case Duration duration -> Durations.format(duration);
            case Enum<?> constant -> RecordShape.enumName(constant);
            default -> value.toString();
        };
    }

    private static Path path(String text) {
        if (text.isEmpty() || text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("is not a valid path");
        }
        return Path.of(text);
    }

    private static Integer integer(String text) {
        try {
            return Integer.valueOf(text);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException("is not an integer", e);
        }
    }

    private static <T extends Comparable<T>> T bounded(ConfigKey key, T value, T min, T max) {
        if (value.compareTo(min) < 0) {
            throw new IllegalArgumentException(
                    "must be at least " + key.setting().min());
        }
        if (value.compareTo(max) > 0) {
            throw new IllegalArgumentException(
                    "must be at most " + key.setting().max());
        }
        return value;
    }

    private static String orElse(String text, String other) {
        return text.isEmpty() ? other : text;
    }
}
