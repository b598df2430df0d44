package io.takhin.common.config;

import io.takhin.common.json.RecordShape;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** Formats a configuration as YAML. */
public final class ConfigText {

    private ConfigText() {}

    /** All keys with their values. */
    public static String of(Configuration configuration) {
        var text = new StringBuilder();
        for (var section : RecordShape.of(Configuration.class).components()) {
            text.append(section.name()).append(":\n");
            text.append(members(Objects.requireNonNull(section.of(configuration))));
        }
        return text.toString();
    }

    private static String members(Object record) {
        var text = new StringBuilder();
        for (var component : RecordShape.of(record.getClass()).components()) {
            text.append("  ").append(component.name()).append(":");
            append(text, Objects.requireNonNull(component.of(record)));
        }
        return text.toString();
    }

    private static void append(StringBuilder text, Object value) {
        switch (value) {
            case List<?> list -> {
                text.append(list.isEmpty() ? " []\n" : "\n");
                list.forEach(item -> text.append("    - ").append(quoted(item)).append('\n'));
            }
            case Map<?, ?> map -> {
                text.append(map.isEmpty() ? " {}\n" : "\n");
                new TreeMap<>(map).forEach((name, item) -> {
                    text.append("    ").append(quoted(name)).append(":");
                    if (item instanceof Record record) {
                        text.append('\n').append(members(record).indent(4));
                    } else {
                        text.append(' ').append(quoted(item)).append('\n');
                    }
                });
            }
            default -> text.append(' ').append(quoted(ValueForm.format(value))).append('\n');
        }
    }

    private static String quoted(Object value) {
        return "\"" + value.toString().replace("\\", "\\\\").replace("\"", "\\\"") + "\"";
    }
}
