package io.takhin.common.config;

import io.takhin.common.json.RecordShape;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A configuration key.
 *
 * @param name its name within the section
 * @param setting its default and bounds
 */
public record ConfigKey(String section, String name, Type type, Setting setting, String doc) {

    private static final List<ConfigKey> ALL = read();

    /** All keys, in the order of the reference. */
    public static List<ConfigKey> all() {
        return ALL;
    }

    private static List<ConfigKey> read() {
        var keys = new ArrayList<ConfigKey>();
        for (RecordComponent section : Configuration.class.getRecordComponents()) {
            for (RecordComponent component : section.getType().getRecordComponents()) {
                keys.add(new ConfigKey(
                        section.getName(),
                        component.getName(),
                        component.getGenericType(),
                        Objects.requireNonNull(component.getAnnotation(Setting.class), component.getName()),
                        RecordShape.doc(component)));
            }
        }
        return List.copyOf(keys);
    }

    /** Section and name separated by a dot. */
    public String path() {
        return section + "." + name;
    }

    /** The environment variable that sets this key. */
    public String variable() {
        return variable(path());
    }

    /** The environment variable of the key with this path: {@code node.dataDir} has {@code TAKHIN_NODE_DATA_DIR}. */
    static String variable(String path) {
        var text = new StringBuilder("TAKHIN_");
        for (char c : path.replace('.', '_').replace('-', '_').toCharArray()) {
            if (Character.isUpperCase(c)) {
                text.append('_');
            }
            text.append(Character.toUpperCase(c));
        }
        return text.toString();
    }

    /** The key's default value, which may differ with {@code --dev}. */
    public String defaultValue(boolean dev) {
        return dev && !setting.dev().isEmpty() ? setting.dev() : setting.value();
    }

    /**
     * Whether it is a map: a YAML mapping in a file. In a variable, a map of texts is {@code NAME=VALUE,NAME=VALUE}.
     */
    public boolean isMap() {
        return type.getTypeName().startsWith("java.util.Map<");
    }

    /** The record type of a map's values; null for maps of texts and for keys that are not maps. */
    @Nullable
    Class<? extends Record> memberType() {
        return isMap()
                        && ((ParameterizedType) type).getActualTypeArguments()[1] instanceof Class<?> value
                        && value.isRecord()
                ? value.asSubclass(Record.class)
                : null;
    }

    /** Whether it is a map of records, each with its own keys. */
    public boolean hasMembers() {
        return memberType() != null;
    }

    /**
     * The keys of one record in a map of records. They have the names of its components, and the defaults of the same
     * keys in the map's section. Empty for all other keys.
     *
     * @param member the record's name in the map
     */
    public List<ConfigKey> members(String member) {
        var record = memberType();
        if (record == null) {
            return List.of();
        }
        return Arrays.stream(record.getRecordComponents())
                .map(component -> ALL.stream()
                        .filter(key -> key.section.equals(section) && key.name.equals(component.getName()))
                        .findFirst()
                        .orElseThrow())
                .map(key -> new ConfigKey(path() + "." + member, key.name, key.type, key.setting, key.doc))
                .toList();
    }

    /**
     * The name of the record in this map that an environment variable sets a key of; empty if the variable matches no
     * key of such a record.
     */
    Optional<String> memberNamedBy(String variable) {
        var prefix = variable() + "_";
        if (!variable.startsWith(prefix)) {
            return Optional.empty();
        }
        var rest = variable.substring(prefix.length()).toLowerCase(Locale.ROOT).replace('_', '-');
        return IntStream.range(1, rest.length())
                .filter(end -> rest.charAt(end) == '-')
                .mapToObj(end -> rest.substring(0, end))
                .filter(member ->
                        members(member).stream().anyMatch(key -> key.variable().equals(variable)))
                .findFirst();
    }

    /** Whether it is a list: a YAML list in a file, separated by commas elsewhere. */
    public boolean isList() {
        return type.getTypeName().startsWith("java.util.List<");
    }
}
