package io.takhin.common.config;

import io.takhin.common.json.RecordShape;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds the section records from values. */
final class ConfigBuilder {

    private ConfigBuilder() {}

    static Configuration build(Map<String, Object> values) {
        var sections = Arrays.stream(Configuration.class.getRecordComponents())
                .map(section -> section(section, values))
                .toArray();
        return create(Configuration.class, sections);
    }

    private static Record section(RecordComponent section, Map<String, Object> values) {
        var type = section.getType().asSubclass(Record.class);
        var members = Arrays.stream(type.getRecordComponents())
                .map(component -> value(section.getName() + "." + component.getName(), values))
                .toArray();
        return create(type, members);
    }

    private static @Nullable Object value(String path, Map<String, Object> values) {
        var key = ConfigKey.all().stream()
                .filter(each -> each.path().equals(path))
                .findFirst()
                .orElseThrow();
        var type = key.memberType();
        if (type == null) {
            return values.get(path);
        }
        var records = new TreeMap<String, Record>();
        for (var name : ((Map<?, ?>) Objects.requireNonNull(values.get(path))).keySet()) {
            var members = key.members(name.toString()).stream()
                    .map(member -> values.get(member.path()))
                    .toArray();
            records.put(name.toString(), create(type, members));
        }
        return records;
    }

    private static <R extends Record> R create(Class<R> type, Object[] members) {
        return type.cast(RecordShape.of(type).create(members));
    }
}
