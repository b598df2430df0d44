package io.takhin.cli.shell;

import io.takhin.cli.command.Completes;
import io.takhin.cli.complete.Suggestions;
import io.takhin.cli.user.Context;
import io.takhin.cli.user.ContextFile;
import io.takhin.cli.user.NameCache;
import io.takhin.cli.user.Target;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.function.Supplier;

/**
 * Names for completion in the REPL: names seen in replies, contexts and files. Lookup errors give no names.
 *
 * @param target the cluster that commands use by default
 */
record LiveNames(Supplier<Target> target) implements Suggestions.Names {

    private static final int FILES_MAX = 1000;

    @Override
    public List<String> of(Completes.Kind kind, String prefix) {
        var all = switch (kind) {
            case TOPIC -> seen(NameCache.Kind.TOPICS);
            case GROUP -> seen(NameCache.Kind.GROUPS);
            case USER -> seen(NameCache.Kind.USERS);
            case SERVER -> seen(NameCache.Kind.SERVERS);
            case CONTEXT -> contexts();
            case FILE -> files(prefix, false);
            case DIRECTORY -> files(prefix, true);
            case COMMAND -> List.<String>of();
            case TIME ->
                List.of(InstantSource.system()
                        .instant()
                        .truncatedTo(ChronoUnit.DAYS)
                        .toString());
        };
        return all.stream().filter(name -> name.startsWith(prefix)).toList();
    }

    private List<String> seen(NameCache.Kind kind) {
        try {
            return NameCache.of(target.get()).map(names -> names.read(kind)).orElse(List.of());
        } catch (TakhinException e) {
            return List.of(); // the command itself reports problems with the contexts
        }
    }

    private List<String> contexts() {
        try {
            return ContextFile.of(target.get().directories()).read().all().stream()
                    .map(Context::name)
                    .toList();
        } catch (TakhinException e) {
            return List.of(); // the command itself reports problems with the contexts
        }
    }

    private static List<String> files(String prefix, boolean directoriesOnly) {
        int slash = prefix.lastIndexOf('/');
        var parent = prefix.substring(0, slash + 1);
        try (var files = Files.list(Path.of(parent.isEmpty() ? "." : parent))) {
            return files.filter(file -> !directoriesOnly || Files.isDirectory(file))
                    .filter(file -> !Files.isDirectory(file) || Files.isReadable(file))
                    .limit(FILES_MAX)
                    .map(file -> parent + file.getFileName() + (Files.isDirectory(file) ? "/" : ""))
                    .sorted()
                    .toList();
        } catch (IOException | InvalidPathException e) {
            return List.of(); // an unreadable directory has no candidates
        }
    }
}
