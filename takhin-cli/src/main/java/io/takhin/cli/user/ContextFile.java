package io.takhin.cli.user;

import io.takhin.cli.output.Documents;
import io.takhin.common.config.ConfigProblem;
import io.takhin.common.config.YamlFile;
import io.takhin.common.config.YamlFile.Node;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.ObjectWriteContext;

/**
 * The user's contexts, {@code ~/.config/takhin/contexts.yaml}, mode 0600:
 *
 * <pre>
 * current: prod
 * contexts:
 *   prod:
 *     protected: true
 *     bootstrap: db1:7070,db2:7070
 *     login:
 *       tokenFile: /run/secrets/token
 * </pre>
 */
public record ContextFile(Path path) {

    private static final String HEADER = "# Written by \"takhin context\"; comments are not kept.\n";

    /**
     * The file below these directories.
     *
     * @throws TakhinException with USAGE without a home directory
     */
    public static ContextFile of(UserDirectories directories) {
        return new ContextFile(directories
                .config()
                .orElseThrow(() -> TakhinException.of(
                        ErrorCode.USAGE,
                        "contexts need a home directory: set HOME or XDG_CONFIG_HOME to an absolute path"))
                .resolve("contexts.yaml"));
    }

    /**
     * Reads the file; a missing file has no contexts. The current context need not exist, so that commands can repair
     * that.
     *
     * @throws TakhinException with USAGE, naming the line, if the file is invalid or unreadable
     */
    public Contexts read() {
        if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS)) {
            for (var directory = path.getParent(); directory != null; directory = directory.getParent()) {
                if (Files.isSymbolicLink(directory) && Files.notExists(directory)) {
                    throw invalid(directory + ": the target of this link does not exist");
                }
            }
            return Contexts.NONE;
        }
        var problems = new ArrayList<ConfigProblem>();
        var top = new YamlFile(path, problems).read();
        if (!problems.isEmpty()) {
            throw invalid(problems.getFirst().toString());
        }
        if (top.entries().isEmpty()) {
            // takhin never writes such a file, but a crash or a full disk can leave one.
            throw invalid(path + ": the file is empty");
        }
        var entries = entries(top, "current", "contexts");
        var all = new ArrayList<Context>();
        entries(entries.get("contexts")).forEach((name, node) -> all.add(context(name, node)));
        var current = entries.get("current");
        return new Contexts(current == null || text(current).isEmpty() ? null : text(current), all);
    }

    private Context context(String name, Node node) {
        try {
            Context.checkedName(name);
        } catch (IllegalArgumentException e) {
            throw invalid(node, Causes.text(e));
        }
        var entries = entries(node, "bootstrap", "protected", "login");
        var bootstrap = entries.get("bootstrap");
        if (bootstrap == null || text(bootstrap).isEmpty()) {
            throw invalid(node, "context \"" + name + "\" has no bootstrap");
        }
        var protection = entries.get("protected");
        var login = entries.get("login");
        return new Context(
                name,
                text(bootstrap),
                protection != null && truth(protection),
                login == null ? ContextLogin.NONE : login(login));
    }

    private ContextLogin login(Node node) {
        var entries = entries(
                node,
                Stream.of(ContextLogin.Key.values())
                        .map(ContextLogin.Key::inFile)
                        .toArray(String[]::new));
        var settings = new EnumMap<ContextLogin.Key, String>(ContextLogin.Key.class);
        for (var key : ContextLogin.Key.values()) {
            var value = entries.get(key.inFile());
            if (value != null) {
                settings.put(key, text(value));
            }
        }
        try {
            return new ContextLogin(settings);
        } catch (IllegalArgumentException e) {
            throw invalid(node, Causes.text(e));
        }
    }

    /** The entries of a mapping, which may be absent or empty. If keys are given, no others are allowed. */
    private Map<String, Node> entries(@Nullable Node node, String... keys) {
        if (node == null || (node instanceof Node.Scalar scalar && scalar.text().isEmpty())) {
            return Map.of();
        }
        if (!(node instanceof Node.Mapping mapping)) {
            throw invalid(node, "expected a mapping of keys to values");
        }
        mapping.entries().forEach((key, value) -> {
            if (keys.length > 0 && !List.of(keys).contains(key)) {
                throw invalid(value, "unknown key \"" + key + "\": expected " + String.join(" or ", keys))
                        .withHint("correct the file, or name the cluster with --bootstrap. If a newer release of takhin"
                                + " has written the key, use that release");
            }
        });
        return mapping.entries();
    }

    private String text(Node node) {
        if (node instanceof Node.Scalar scalar) {
            return scalar.text();
        }
        throw invalid(node, "expected a single value");
    }

    private boolean truth(Node node) {
        return switch (text(node)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw invalid(node, "\"" + text(node) + "\": expected true or false");
        };
    }

    private TakhinException invalid(Node node, String problem) {
        return invalid(path + ":" + node.line() + ": " + problem);
    }

    private static TakhinException invalid(String message) {
        return TakhinException.of(ErrorCode.USAGE, message)
                .withHint(
                        "correct the file, remove it and add the contexts again, or name the cluster with --bootstrap");
    }

    /** The contexts before and after {@link #update}. */
    public record Update(Contexts before, Contexts after) {

        public boolean changes() {
            return !after.equals(before);
        }
    }

    /**
     * Changes the contexts under a lock, so that the changes of concurrent processes are all kept. Needs no permission
     * to write if nothing changes. Only one thread of a process may call it at a time.
     *
     * @param change may be called twice
     * @throws TakhinException like {@link #read} and {@link #write}
     */
    public Update update(UnaryOperator<Contexts> change) {
        var planned = plan(change);
        if (!planned.changes()) {
            return planned;
        }
        var lockFile = path.resolveSibling(path.getFileName() + ".lock");
        try (var _ = PrivateFiles.lock(lockFile, Duration.ofSeconds(10))) {
            var update = plan(change);
            write(update.after());
            return update;
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write " + lockFile + ": " + FileErrors.reason(e), e);
        }
    }

    private Update plan(UnaryOperator<Contexts> change) {
        var before = read();
        return new Update(before, change.apply(before));
    }

    /**
     * Replaces the file atomically.
     *
     * @throws TakhinException with STORAGE if it can't be written
     */
    public void write(Contexts contexts) {
        try {
            PrivateFiles.replace(path, HEADER + yaml(contexts));
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.STORAGE, "can't write " + path + ": " + FileErrors.reason(e), e);
        }
    }

    private static String yaml(Contexts contexts) {
        var text = new StringWriter();
        try (var yaml = Documents.yamlFactory().createGenerator(ObjectWriteContext.empty(), text)) {
            yaml.writeStartObject();
            if (contexts.current() != null) {
                yaml.writeStringProperty("current", contexts.current());
            }
            yaml.writeObjectPropertyStart("contexts");
            for (var context : contexts.all()) {
                yaml.writeObjectPropertyStart(context.name());
                // Write "protected" first, so that a truncated file never has a context's address without its
                // protection.
                yaml.writeBooleanProperty("protected", context.isProtected());
                yaml.writeStringProperty("bootstrap", context.bootstrap());
                if (!context.login().settings().isEmpty()) {
                    yaml.writeObjectPropertyStart("login");
                    for (var setting : context.login().settings().entrySet()) {
                        yaml.writeStringProperty(setting.getKey().inFile(), setting.getValue());
                    }
                    yaml.writeEndObject();
                }
                yaml.writeEndObject();
            }
            yaml.writeEndObject();
            yaml.writeEndObject();
        }
        return text.toString();
    }
}
