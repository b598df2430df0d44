package io.takhin.cli.run;

import io.takhin.cli.command.Catalogue;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Explains invalid command lines and suggests corrections. */
record ParseErrors(Catalogue catalogue) {

    private static final int ELSEWHERE_MAX = 3;

    /** Verbs of kubectl, rpk and shells, mapped to the equivalent verbs of takhin. */
    private static final Map<String, List<String>> SYNONYMS = Map.ofEntries(
            Map.entry("ls", List.of("list")),
            Map.entry("get", List.of("describe", "show", "list")),
            Map.entry("info", List.of("describe", "show", "inspect")),
            Map.entry("show", List.of("describe", "inspect", "list", "info")),
            Map.entry("cat", List.of("inspect", "show")),
            Map.entry("rm", List.of("delete", "remove", "revoke")),
            Map.entry("del", List.of("delete", "remove", "revoke")),
            Map.entry("delete", List.of("remove", "revoke")),
            Map.entry("remove", List.of("delete", "revoke")),
            Map.entry("add", List.of("create", "allow")),
            Map.entry("new", List.of("create", "add")),
            Map.entry("edit", List.of("alter")),
            Map.entry("set", List.of("alter", "use")));

    /** Translates an error of picocli. */
    TakhinException translated(CommandLine.ParameterException e) {
        var spec = e.getCommandLine().getCommandSpec();
        // A switch over patterns generates a class at run time, which costs a command 12 ms.
        if (e instanceof CommandLine.UnmatchedArgumentException unmatched) {
            return unmatched(unmatched.getUnmatched(), spec);
        }
        if (e instanceof CommandLine.MissingParameterException missing) {
            return missing(missing, spec);
        }
        if (e instanceof CommandLine.OverwrittenOptionException overwritten) {
            return usage(nameOf(overwritten.getOverwritten()) + " is given more than once", spec, Optional.empty());
        }
        return usage(firstLine(Causes.text(e)), spec, Optional.empty());
    }

    /** The error for a group without a command. */
    TakhinException incomplete(List<String> path) {
        var group = String.join(" ", path);
        if (group.isEmpty()) {
            return failure("missing command", "takhin --help", Optional.empty());
        }
        var verbs = catalogue.members(group).stream()
                .map(entry -> entry.name().substring(group.length() + 1))
                .toList();
        return failure(
                "\"takhin " + group + "\" needs a command: " + String.join(", ", verbs),
                "takhin " + group + " --help",
                Optional.empty());
    }

    /** The error for a name that is neither a command nor a group. */
    TakhinException unknown(String name) {
        var names = Stream.concat(
                        catalogue.entries().stream().map(Catalogue.Entry::name),
                        catalogue.groups().stream().map(Catalogue.Group::name))
                .toList();
        return failure("unknown command \"" + name + "\"", "takhin help", Suggestion.of(name, names));
    }

    /** The error for words that begin with no command of this group; the path is empty for the program. */
    TakhinException unknown(List<String> path, List<String> words) {
        var word = words.getFirst();
        var prefix = path.isEmpty() ? "" : String.join(" ", path) + " ";
        var commands = catalogue.entries().stream()
                .map(Catalogue.Entry::name)
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()).split(" ", 2)[0])
                .distinct()
                .toList();
        return failure(
                "unknown command \"" + prefix + word + "\"",
                "takhin " + prefix + "--help",
                ForeignCommands.meant(
                                Stream.concat(path.stream(), words.stream()).toList())
                        .or(() -> outputSchema(path, word))
                        .or(() -> synonym(prefix, word))
                        .or(() -> Suggestion.of(word, commands))
                        .or(() -> elsewhere(word)));
    }

    /** The command that is meant by "schema topic list". */
    private Optional<String> outputSchema(List<String> path, String word) {
        boolean beginsCommand =
                catalogue.find(word).isPresent() || catalogue.group(word).isPresent();
        return Optional.of("takhin output-schema COMMAND").filter(_ -> beginsCommand && path.equals(List.of("schema")));
    }

    /** The command for a verb of other tools, such as "topic list" for "topic ls". */
    private Optional<String> synonym(String prefix, String word) {
        var verbs = SYNONYMS.getOrDefault(word, List.of());
        if (!prefix.isEmpty()) {
            return verbs.stream()
                    .filter(verb -> catalogue.find(prefix + verb).isPresent())
                    .findFirst();
        }
        return verbs.stream()
                .filter(verb -> catalogue.find("topic " + verb).isPresent())
                .findFirst()
                .map(verb -> elsewhere(verb).orElse("takhin topic " + verb));
    }

    /**
     * Commands that have this word in another position, such as "topic consume" for "consume"; empty if there are many.
     */
    private Optional<String> elsewhere(String word) {
        var names = catalogue.entries().stream().map(Catalogue.Entry::name).toList();
        if (names.contains(word) || names.stream().anyMatch(name -> name.startsWith(word + " "))) {
            return Optional.of("takhin " + word);
        }
        var found = names.stream()
                .filter(name -> name.endsWith(" " + word))
                .map(name -> "takhin " + name)
                .toList();
        return found.isEmpty() || found.size() > ELSEWHERE_MAX
                ? Optional.empty()
                : Optional.of(String.join(" or ", found));
    }

    private TakhinException unmatched(List<String> words, CommandSpec spec) {
        var word = words.getFirst();
        if (word.startsWith("-") && word.length() > 1) {
            var name = word.contains("=") ? word.substring(0, word.indexOf('=')) : word;
            Collection<String> names = spec.optionsMap().keySet();
            var problem = "unknown option " + name;
            return ForeignOptions.advice(spec.qualifiedName().replaceFirst("^\\S+ ?", ""), name)
                    .map(advice -> TakhinException.of(ErrorCode.USAGE, problem).withHint(advice))
                    .orElseGet(() -> usage(problem, spec, Suggestion.of(name, names)));
        }
        if (spec.subcommands().isEmpty()) {
            return usage(
                    "unexpected argument \"" + word.replaceFirst("://.*", "://...") + "\"", spec, Optional.empty());
        }
        return unknown(List.of(spec.qualifiedName().split(" ")).stream().skip(1).toList(), words);
    }

    private static TakhinException missing(CommandLine.MissingParameterException e, CommandSpec spec) {
        if (e.getMissing().isEmpty()) {
            return usage(firstLine(Causes.text(e)), spec, Optional.empty());
        }
        var missing = e.getMissing().getFirst();
        var problem = missing instanceof OptionSpec option
                ? option.longestName() + " needs a value: " + option.paramLabel()
                : missing.paramLabel() + " is missing";
        return usage(problem, spec, Optional.empty());
    }

    private static TakhinException usage(String problem, CommandSpec spec, Optional<String> meant) {
        return failure(problem, spec.qualifiedName() + " --help", meant);
    }

    private static TakhinException failure(String problem, String helpLine, Optional<String> meant) {
        var hint = meant.map(name -> "did you mean " + name + "? ").orElse("") + "see: " + helpLine;
        return TakhinException.of(ErrorCode.USAGE, problem).withHint(hint);
    }

    private static String nameOf(CommandLine.Model.ArgSpec spec) {
        return spec instanceof OptionSpec option ? option.longestName() : spec.paramLabel();
    }

    private static String firstLine(String message) {
        return message.lines().findFirst().orElse(message);
    }
}
