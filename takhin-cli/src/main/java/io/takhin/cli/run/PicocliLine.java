package io.takhin.cli.run;

import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Option;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

/** Parses any command line with picocli. */
record PicocliLine(Catalogue catalogue) {

    /**
     * A parsed line.
     *
     * @param path words of the group and command
     * @param results picocli's result at each level, starting with the program
     */
    record Read(List<String> path, List<ParseResult> results) {

        /** Whether help is requested. */
        boolean asksForHelp() {
            return results.stream().anyMatch(result -> given(result, GlobalOptions.HELP));
        }

        /** The word after a group, or at the start, that is no command; empty after a command. */
        Optional<String> unknownCommand(Catalogue catalogue) {
            return catalogue.find(String.join(" ", path)).isPresent()
                    ? Optional.empty()
                    : results.getLast().unmatched().stream()
                            .filter(word -> !word.startsWith("-"))
                            .findFirst();
        }
    }

    /**
     * Parses a line.
     *
     * @throws io.takhin.common.error.TakhinException with USAGE, saying what is expected
     */
    Read read(List<String> words) {
        var line = new Specs(catalogue).commandLine(words);
        var results = new ArrayList<ParseResult>();
        try {
            for (var result = line.parseArgs(words.toArray(String[]::new));
                    result != null;
                    result = result.hasSubcommand() ? result.subcommand() : null) {
                results.add(result);
            }
        } catch (CommandLine.ParameterException e) {
            throw new ParseErrors(catalogue).translated(e);
        }
        var path = results.stream()
                .skip(1)
                .map(result -> result.commandSpec().name())
                .toList();
        return new Read(path, results);
    }

    /** Assigns the words of a line with a command. */
    Line line(Catalogue.Entry entry, Read read) {
        var description = catalogue.command(entry).description();
        var leaf = read.results.getLast();
        Map<String, List<String>> options = new HashMap<>();
        for (var option : GlobalOptions.all()) {
            // Global options may precede or follow the command; the last occurrence wins.
            read.results.stream()
                    .filter(result -> given(result, option))
                    .forEach(result -> options.put(option.name(), words(result, option)));
        }
        for (var option : description.options()) {
            if (given(leaf, option)) {
                options.put(option.name(), words(leaf, option));
            }
        }
        var arguments = new ArrayList<List<String>>();
        for (int i = 0; i < description.arguments().size(); i++) {
            arguments.add(words(leaf, i));
        }
        return new Line(entry, options, arguments);
    }

    private static boolean given(ParseResult result, Option<?> option) {
        return result.hasMatchedOption(option.name());
    }

    private static List<String> words(ParseResult result, Option<?> option) {
        return option.shape() == Option.Shape.FLAG
                ? List.of("true")
                : result.matchedOption(option.name()).originalStringValues();
    }

    private static List<String> words(ParseResult result, int index) {
        return result.matchedPositionals().stream()
                .filter(positional -> positional.index().min() == index)
                .findFirst()
                .map(positional -> positional.originalStringValues())
                .orElse(List.of());
    }
}
