package io.takhin.cli.complete;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Option;
import io.takhin.cli.user.NameKind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The command tree in the form that completion scripts need. */
record CompletionTree(Catalogue catalogue) {

    /** A word and its description. */
    record Word(String text, String meaning) {}

    /**
     * An option with a value.
     *
     * @param kind kind of the value, see {@link #kind}
     */
    record Value(List<String> names, String kind) {}

    /** For each prefix of a command, the words that can follow. */
    Map<String, Collection<Word>> words() {
        Map<String, Map<String, Word>> words = new LinkedHashMap<>();
        for (var entry : catalogue.entries()) {
            var path = "";
            for (var text : List.of(entry.name().split(" "))) {
                var name = path.isEmpty() ? text : path + " " + text;
                words.computeIfAbsent(path, key -> new LinkedHashMap<>())
                        .computeIfAbsent(text, key -> new Word(text, meaning(name)));
                path = name;
            }
        }
        Map<String, Collection<Word>> lists = new LinkedHashMap<>();
        words.forEach((path, followers) -> lists.put(path, followers.values()));
        return lists;
    }

    /** All commands, those with more words first, so that {@code leader show} is matched before {@code leader}. */
    List<Description> commands() {
        return catalogue.entries().stream()
                .map(entry -> catalogue.command(entry).description())
                .sorted(Comparator.comparingInt(command -> -command.path().size()))
                .toList();
    }

    /** The long names of a command's options, followed by the global ones. */
    static List<Word> options(List<Option<?>> own) {
        return withGlobals(own).stream()
                .map(option -> new Word(option.name(), option.help()))
                .toList();
    }

    /** The options that have a value. */
    static List<Value> values(Collection<Option<?>> options) {
        return options.stream()
                .filter(option -> option.shape() != Option.Shape.FLAG)
                .map(option -> new Value(option.names(), kind(option.completes())))
                .toList();
    }

    /**
     * The kinds of a command's arguments by index, {@code *} for a repeatable one; arguments without completion are
     * omitted. A repeatable name ends with {@code +}: the names that are given already are not offered again.
     */
    static Map<String, String> arguments(Description command) {
        Map<String, String> kinds = new LinkedHashMap<>();
        for (int i = 0; i < command.arguments().size(); i++) {
            Argument<?> argument = command.arguments().get(i);
            var kind = kind(argument.completes());
            if (!kind.isEmpty()) {
                boolean repeatable = argument.countMax() > 1;
                boolean name = argument.completes() instanceof Completes.Live(var live) && live != NameKind.COMMAND;
                kinds.put(repeatable ? "*" : String.valueOf(i), repeatable && name ? kind + "+" : kind);
            }
        }
        return kinds;
    }

    private static List<Option<?>> withGlobals(List<Option<?>> own) {
        var options = new ArrayList<>(own);
        GlobalOptions.all().stream()
                .filter(global -> own.stream().noneMatch(option -> option.name().equals(global.name())))
                .forEach(options::add);
        return options;
    }

    private String meaning(String name) {
        return catalogue
                .describe(name)
                .map(Description::summary)
                .or(() -> catalogue.group(name).map(Catalogue.Group::summary))
                .orElse("");
    }

    /**
     * Encodes the completion of a value for the scripts: the word for its {@code NameKind}, or a list of words
     * separated by spaces; empty without completion. It ends with a comma if one word can have several values.
     */
    private static String kind(Completes completes) {
        return switch (completes) {
            case Completes.Words(var words) -> String.join(" ", words);
            case Completes.Offsets(var words) -> String.join(" ", words);
            case Completes.Live(var kind) -> kind.word();
            case Completes.Several(var each) -> kind(each) + ",";
        };
    }
}
