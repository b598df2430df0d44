package io.takhin.common.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Finds the feature level that the JSON of a value needs, from the {@link Since} of its parts. Thread-safe. */
public final class RecordLevel {

    private static final ClassValue<Map<String, Integer>> CONSTANTS = new ClassValue<>() {
        @Override
        protected Map<String, Integer> computeValue(Class<?> type) {
            return Arrays.stream(type.getFields())
                    .collect(Collectors.toUnmodifiableMap(Field::getName, RecordLevel::declared));
        }
    };

    private RecordLevel() {}

    /** The highest level of the records, non-null components and enum constants in a value; 0 if none has one. */
    public static int of(@Nullable Object value) {
        return switch (value) {
            case Enum<?> constant -> CONSTANTS.get(constant.getDeclaringClass()).getOrDefault(constant.name(), 0);
            case Record record when !(record instanceof TextForm) -> ofRecord(record);
            case Collection<?> list ->
                list.stream().mapToInt(RecordLevel::of).max().orElse(0);
            case Map<?, ?> map -> of(map.values());
            case null, default -> 0;
        };
    }

    private static int ofRecord(Record record) {
        int level = declared(record.getClass());
        for (var component : RecordShape.of(record.getClass()).components()) {
            var value = component.of(record);
            if (value != null) {
                level = Math.max(level, Math.max(component.level(), of(value)));
            }
        }
        return level;
    }

    /** The level that a record, a component or an enum constant names; 0 for none. */
    public static int declared(AnnotatedElement element) {
        var since = element.getAnnotation(Since.class);
        return since == null ? 0 : since.value();
    }
}
