package io.takhin.common.config;

import io.takhin.common.config.YamlFile.Node;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads a configuration from all sources and collects all problems. */
public final class ConfigLoader {

    /** The names of records are used in environment variables, thread names and metrics. */
    private static final Pattern RECORD_NAME = Pattern.compile("[a-z][a-z0-9-]{0,62}");

    /** A comma that is not part of a value such as {@code compact,delete}. */
    private static final Pattern PAIR_SEPARATOR = Pattern.compile(",(?=[^,=]+=)");

    private static final String DATA_DIRECTORY = "node.dataDir";

    /** The start of a path in the home directory. */
    private static final String HOME = "~/";

    private record Entry(String text, Map<String, String> map, Origin origin) {}

    private final ConfigSources sources;
    private final List<ConfigProblem> problems = new ArrayList<>();
    private final Map<String, ConfigKey> keys = new LinkedHashMap<>();
    private final Map<String, Entry> entries = new HashMap<>();

    private ConfigLoader(ConfigSources sources) {
        this.sources = sources;
        ConfigKey.all().forEach(key -> keys.put(key.path(), key));
    }

    /**
     * Reads a configuration.
     *
     * @throws TakhinException with USAGE, listing every problem with key, value and origin
     */
    public static LoadedConfiguration load(ConfigSources sources) {
        return new ConfigLoader(sources).load();
    }

    private LoadedConfiguration load() {
        putDefaults();
        putFile();
        putEnvironment();
        putFlags();
        var values = new ArrayList<LoadedConfiguration.Value>();
        var parsed = new HashMap<String, Object>();
        for (var key : inOrder()) {
            var entry = Objects.requireNonNull(entries.get(key.path()));
            parse(key, entry, parsed);
            values.add(new LoadedConfiguration.Value(key, text(key, entry), entry.origin()));
        }
        if (!problems.isEmpty()) {
            throw TakhinException.of(
                            ErrorCode.USAGE,
                            (problems.size() == 1 ? "" : problems.size() + " problems in the configuration: ")
                                    + problems.stream()
                                            .map(ConfigProblem::toString)
                                            .collect(Collectors.joining("; ")))
                    .withHint("list the keys with: takhin config schema");
        }
        return new LoadedConfiguration(ConfigBuilder.build(parsed), values);
    }

    /** All keys. The keys of a named record follow the map that contains it. */
    private List<ConfigKey> inOrder() {
        return ConfigKey.all().stream()
                .flatMap(key -> Stream.concat(
                        Stream.of(key),
                        Objects.requireNonNull(entries.get(key.path())).map().keySet().stream()
                                .flatMap(name -> key.members(name).stream())))
                .toList();
    }

    private static String text(ConfigKey key, Entry entry) {
        if (key.hasMembers()) {
            return String.join(",", entry.map().keySet());
        }
        return key.isMap() ? new TreeMap<>(entry.map()).toString() : entry.text();
    }

    private void parse(ConfigKey key, Entry entry, Map<String, Object> parsed) {
        if (entry.text().startsWith(HOME) && key.path().equals(DATA_DIRECTORY)) {
            problems.add(new ConfigProblem(
                    entry.origin(),
                    key.path(),
                    entry.text()
                            + " needs a home directory: set HOME to an absolute path, or name the directory"
                            + " with --data-dir"));
            return;
        }
        try {
            parsed.put(key.path(), key.isMap() ? entry.map() : ValueForm.parse(key, entry.text()));
        } catch (IllegalArgumentException | ArithmeticException e) {
            problems.add(new ConfigProblem(entry.origin(), key.path(), "\"" + entry.text() + "\" " + e.getMessage()));
        }
    }

    private void putDefaults() {
        for (var key : keys.values()) {
            boolean dev = sources.dev() && !key.setting().dev().isEmpty();
            var text = key.path().equals(DATA_DIRECTORY)
                    ? defaultDataDirectory(key.defaultValue(sources.dev()), dev)
                    : key.defaultValue(sources.dev());
            put(key, text, new Origin(dev ? Origin.Kind.DEV : Origin.Kind.DEFAULT, ""));
        }
    }

    /**
     * With {@code --dev} and an absolute XDG_STATE_HOME, returns a directory below that (XDG base directory
     * specification); otherwise {@code path}.
     */
    private String defaultDataDirectory(String path, boolean dev) {
        var state = sources.environment().getOrDefault("XDG_STATE_HOME", "");
        return dev && state.startsWith("/") ? state + "/takhin/dev" : path;
    }

    private void put(ConfigKey key, String text, Origin origin) {
        var home = sources.environment().getOrDefault("HOME", "");
        boolean atHome = key.path().equals(DATA_DIRECTORY) && text.startsWith(HOME) && home.startsWith("/");
        var expanded = atHome ? home + text.substring(1) : text;
        entries.put(key.path(), new Entry(expanded, Map.of(), origin));
    }

    private void putFile() {
        var path = sources.file();
        if (path == null) {
            return;
        }
        var file = new YamlFile(path, problems);
        file.read().entries().forEach((section, node) -> {
            if (keys.values().stream().noneMatch(key -> key.section().equals(section))) {
                unknown(file.at(node.line()), section, sections());
            } else if (node instanceof Node.Mapping(var members, var line)) {
                members.forEach((name, value) -> putNode(file, section + "." + name, value));
            } else if (!(node instanceof Node.Scalar(var text, var line) && text.isEmpty())) {
                problems.add(new ConfigProblem(file.at(node.line()), section, "is a section, not a value"));
            }
        });
    }

    private void putNode(YamlFile file, String path, Node node) {
        var origin = file.at(node.line());
        var key = keys.get(path);
        if (key == null) {
            unknown(origin, path, List.copyOf(keys.keySet()));
            return;
        }
        switch (node) {
            case Node.Scalar(var text, var line) when !key.isMap() -> put(key, text, origin);
            case Node.Sequence(var items, var line) when key.isList() -> put(key, scalars(items, path, file), origin);
            case Node.Mapping(var members, var line) when key.hasMembers() -> putRecords(file, key, members, origin);
            case Node.Mapping(var members, var line)
            when key.isMap() -> entries.put(path, new Entry("", scalars(members, path, file), origin));
            case Node.Scalar scalar -> formatProblem(origin, path, "a mapping");
            case Node.Sequence sequence -> formatProblem(origin, path, key.isMap() ? "a mapping" : "one value");
            case Node.Mapping mapping -> formatProblem(origin, path, key.isList() ? "a list" : "one value");
        }
    }

    private void putRecords(YamlFile file, ConfigKey key, Map<String, Node> records, Origin origin) {
        var names = new TreeMap<String, String>();
        records.forEach((name, node) -> {
            if (!RECORD_NAME.matcher(name).matches()) {
                problems.add(new ConfigProblem(
                        file.at(node.line()), key.path(), "\"" + name + "\" must be lower-case letters, digits and -"));
            } else if (node instanceof Node.Mapping(var members, var line)) {
                names.put(name, "");
                putMemberDefaults(key, name);
                members.forEach((member, value) -> putNode(file, key.path() + "." + name + "." + member, value));
            } else {
                formatProblem(file.at(node.line()), key.path() + "." + name, "a mapping");
            }
        });
        entries.put(key.path(), new Entry("", names, origin));
    }

    private void putMemberDefaults(ConfigKey key, String name) {
        for (var member : key.members(name)) {
            keys.put(member.path(), member);
            put(member, member.defaultValue(sources.dev()), new Origin(Origin.Kind.DEFAULT, ""));
        }
    }

    private String scalars(List<Node> items, String path, YamlFile file) {
        var texts = new ArrayList<String>();
        for (var item : items) {
            if (item instanceof Node.Scalar(var text, var line) && text.indexOf(',') < 0) {
                texts.add(text);
            } else {
                formatProblem(file.at(item.line()), path, "a list of single values");
            }
        }
        return String.join(",", texts);
    }

    private Map<String, String> scalars(Map<String, Node> members, String path, YamlFile file) {
        var texts = new LinkedHashMap<String, String>();
        members.forEach((name, node) -> {
            if (node instanceof Node.Scalar(var text, var line)) {
                texts.put(name, text);
            } else {
                formatProblem(file.at(node.line()), path + "." + name, "one value");
            }
        });
        return texts;
    }

    private void formatProblem(Origin origin, String path, String wanted) {
        problems.add(new ConfigProblem(origin, path, "expected " + wanted));
    }

    private void putEnvironment() {
        new TreeSet<>(sources.environment().keySet()).forEach(this::putRecordNamedBy);
        var byVariable = new HashMap<String, ConfigKey>();
        keys.values().forEach(key -> byVariable.put(key.variable(), key));
        new TreeMap<>(sources.environment()).forEach((name, value) -> {
            var origin = new Origin(Origin.Kind.ENVIRONMENT, name);
            var key = byVariable.get(name);
            if (key != null && !key.isMap()) {
                put(key, value, origin);
            } else if (key != null && !key.hasMembers()) {
                putPairs(key, value, origin);
            } else if (key != null) {
                problems.add(new ConfigProblem(
                        origin,
                        "",
                        "each key has its own variable, such as "
                                + key.members("name").getFirst().variable()));
            } else if (ofSection(name)) {
                problems.add(new ConfigProblem(origin, "", unknown(name, List.copyOf(byVariable.keySet()))));
            }
        });
    }

    /** Adds the record that a variable such as {@code TAKHIN_KAFKA_LISTENERS_INSIDE_LISTEN} names, unless it exists. */
    private void putRecordNamedBy(String variable) {
        for (var key : ConfigKey.all()) {
            var name = key.memberNamedBy(variable).filter(RECORD_NAME.asMatchPredicate());
            var known = Objects.requireNonNull(entries.get(key.path())).map();
            if (name.isPresent() && !known.containsKey(name.get())) {
                putMemberDefaults(key, name.get());
                var names = new TreeMap<>(known);
                names.put(name.get(), "");
                entries.put(key.path(), new Entry("", names, new Origin(Origin.Kind.ENVIRONMENT, variable)));
            }
        }
    }

    /** Adds {@code NAME=VALUE,NAME=VALUE} to a map. */
    private void putPairs(ConfigKey key, String text, Origin origin) {
        var map = new LinkedHashMap<>(
                Objects.requireNonNull(entries.get(key.path())).map());
        for (var pair : text.isBlank() ? List.<String>of() : List.of(PAIR_SEPARATOR.split(text, -1))) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                formatProblem(origin, key.path(), "NAME=VALUE,NAME=VALUE");
            } else {
                map.put(
                        pair.substring(0, equals).strip(),
                        pair.substring(equals + 1).strip());
            }
        }
        entries.put(key.path(), new Entry("", map, origin));
    }

    private boolean ofSection(String variable) {
        return sections().stream()
                .anyMatch(section -> variable.startsWith("TAKHIN_" + section.toUpperCase(Locale.ROOT) + "_"));
    }

    private void putFlags() {
        sources.flags().forEach((flag, value) -> {
            var key = keys.get(ConfigSources.FLAGS.getOrDefault(flag, ""));
            var origin = new Origin(Origin.Kind.FLAG, flag);
            if (key == null) {
                problems.add(new ConfigProblem(origin, "", "sets no key"));
            } else {
                put(key, value, origin);
            }
            var turnedOn = keys.get(ConfigSources.TURNED_ON.getOrDefault(flag, ""));
            if (turnedOn != null) {
                put(turnedOn, "true", origin);
            }
        });
    }

    private List<String> sections() {
        return keys.values().stream().map(ConfigKey::section).distinct().toList();
    }

    private void unknown(Origin origin, String path, List<String> known) {
        problems.add(new ConfigProblem(origin, path, unknown(path, known)));
    }

    /** The problem with a path or a variable that belongs to no key. */
    private static String unknown(String name, List<String> known) {
        return RemovedKeys.advice(name).orElseGet(() -> "unknown key" + nearest(name, known));
    }

    private static String nearest(String text, List<String> known) {
        @Nullable String best = null;
        int bestDistance = Math.max(3, text.length() / 3) + 1;
        for (var candidate : known) {
            int distance = EditDistance.between(text, candidate);
            if (distance < bestDistance) {
                best = candidate;
                bestDistance = distance;
            }
        }
        return best == null ? "" : ", did you mean " + best + "?";
    }
}
