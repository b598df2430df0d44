package io.takhin.cli.formats;

import io.takhin.common.json.RecordLevel;
import io.takhin.common.json.RecordShape;
import io.takhin.common.json.TextForm;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Every part of some formats by its path, in the names that are written: {@code .member}, {@code :type} of a sealed
 * interface, and {@code =constant} of an enum. Lists and maps add nothing to a path.
 *
 * @param level the newest feature level of the release
 */
record RecordList(int level, SortedMap<String, Part> parts) {

    /** Whether a member can be missing. */
    enum Presence {
        /** Readers refuse an object without it. */
        REQUIRED,
        /** Always written; readers use a default if it is missing. */
        DEFAULTED,
        /** Omitted when it has no value. */
        OPTIONAL,
        /** Not a member, but a whole format, a type or a constant. */
        CHOICE
    }

    /** A format, member, type or constant; its level is 0 unless it names one. */
    record Part(String type, Presence presence, int level) {

        @Override
        public String toString() {
            return type + " " + presence + (level == 0 ? "" : " " + level);
        }
    }

    static RecordList of(int level, List<Format> formats) {
        var list = new RecordList(level, new TreeMap<>());
        for (var format : formats) {
            list.parts.put(format.name(), choice(name(format.type()), RecordLevel.declared(format.type())));
            list.add(format.name(), format.type(), new ArrayDeque<>());
        }
        return list;
    }

    private void add(String path, Type type, Deque<Class<?>> enclosing) {
        if (type instanceof ParameterizedType generic) {
            add(path, List.of(generic.getActualTypeArguments()).getLast(), enclosing);
        } else if (type instanceof Class<?> raw && !TextForm.class.isAssignableFrom(raw) && !enclosing.contains(raw)) {
            enclosing.push(raw);
            if (raw.isEnum()) {
                addConstants(path, raw, enclosing.size() == 1);
            } else if (raw.isSealed()) {
                for (var member : raw.getPermittedSubclasses()) {
                    var inner = path + ":" + RecordShape.typeName(member);
                    parts.put(inner, choice("object", RecordLevel.declared(member)));
                    add(inner, member, enclosing);
                }
            } else if (raw.isRecord()) {
                for (var component : RecordShape.of(raw).components()) {
                    var inner = path + "." + component.name();
                    parts.put(inner, new Part(name(component.type()), presence(component), component.level()));
                    add(inner, component.type(), enclosing);
                }
            }
            enclosing.pop();
        }
    }

    /** An enum that is a format of its own is written as a number, so its order counts. */
    private void addConstants(String path, Class<?> type, boolean numbered) {
        var constants = type.getEnumConstants();
        for (int n = 0; n < constants.length; n++) {
            parts.put(
                    path + "=" + RecordShape.enumName((Enum<?>) constants[n]),
                    choice(numbered ? "#" + n : "text", RecordLevel.of(constants[n])));
        }
    }

    private static Part choice(String type, int level) {
        return new Part(type, Presence.CHOICE, level);
    }

    private static Presence presence(RecordShape.Component component) {
        boolean hasDefault = component.type() instanceof ParameterizedType
                || (component.type() instanceof Class<?> raw && raw.isPrimitive());
        return component.nullable() ? Presence.OPTIONAL : hasDefault ? Presence.DEFAULTED : Presence.REQUIRED;
    }

    private static String name(Type type) {
        if (type instanceof ParameterizedType generic) {
            var element = name(List.of(generic.getActualTypeArguments()).getLast());
            return element + (Map.class.isAssignableFrom((Class<?>) generic.getRawType()) ? "{}" : "[]");
        }
        var raw = (Class<?>) type;
        if (raw.isEnum() || raw == String.class || TextForm.class.isAssignableFrom(raw)) {
            return "text";
        }
        return raw.isRecord() || raw.isSealed()
                ? "object"
                : MethodType.methodType(raw).unwrap().returnType().getSimpleName();
    }

    /** The lines of a release's file. */
    List<String> lines() {
        return Stream.concat(
                        Stream.of("level " + level),
                        parts.entrySet().stream().map(part -> part.getKey() + " " + part.getValue()))
                .toList();
    }

    static RecordList parse(List<String> lines) {
        var list = new RecordList(Integer.parseInt(lines.getFirst().substring("level ".length())), new TreeMap<>());
        for (var line : lines.subList(1, lines.size())) {
            var words = line.split(" ", -1);
            int level = words.length > 3 ? Integer.parseInt(words[3]) : 0;
            list.parts.put(words[0], new Part(words[1], Presence.valueOf(words[2]), level));
        }
        return list;
    }

    /**
     * What an earlier release would misread or refuse, and what this one would misread of it.
     *
     * @param formats those of this list
     * @param migrated the paths whose earlier form a migration reads
     */
    List<String> problemsWith(RecordList released, List<Format> formats, Set<String> migrated) {
        var problems = new ArrayList<String>();
        released.parts.forEach((path, before) -> {
            var now = parts.get(path);
            boolean isTopmost = parent(path).isEmpty() || parts.containsKey(parent(path));
            if (!before.equals(now) && isTopmost && !migrated.contains(path)) {
                problems.add(path + (now == null ? " is missing" : " was " + before + " and is " + now)
                        + ": keep it as it was, or declare its migration");
            }
        });
        var replies = formats.stream()
                .filter(format -> format.use() == Format.Use.REPLY)
                .map(Format::name)
                .toList();
        parts.forEach((path, part) -> {
            if (!released.parts.containsKey(path)
                    && (parent(path).isEmpty() || released.parts.containsKey(parent(path)))) {
                problemOfNew(part, replies.contains(path.replaceFirst("[.:=].*", "")), released.level)
                        .ifPresent(problem -> problems.add(path + " is new: " + problem));
            }
        });
        return problems;
    }

    private Optional<String> problemOfNew(Part part, boolean inReply, int releasedLevel) {
        if (inReply && part.presence != Presence.CHOICE) {
            return part.presence == Presence.REQUIRED
                    ? Optional.of("make it @Nullable, because earlier releases do not send it")
                    : Optional.empty();
        }
        if (part.level <= releasedLevel || part.level > level) {
            return Optional.of("name its feature level in @Since, above " + releasedLevel
                    + " and at most FeatureLevel.NEWEST, and write it only from that level on");
        }
        return part.presence == Presence.REQUIRED || part.presence == Presence.DEFAULTED
                ? Optional.of("make it @Nullable, so that it is omitted below its level")
                : Optional.empty();
    }

    /** Empty for a whole format. */
    private static String parent(String path) {
        return path.replaceFirst("(^|[.:=])[^.:=]*$", "");
    }
}
