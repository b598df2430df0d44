package io.takhin.cli.names;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Option;
import io.takhin.cli.command.Values;
import io.takhin.cli.names.PublicName.Presence;
import io.takhin.cli.names.PublicName.Role;
import io.takhin.cli.output.JsonSchema;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/** Lists the names of the command line. */
final class CommandNames {

    /** A completion that is a name, and not an example such as 10s. */
    private static final Pattern KEYWORD = Pattern.compile("[a-z][a-z0-9._-]*=?");

    private final List<PublicName> all = new ArrayList<>();

    private CommandNames() {}

    /** What all commands have: the global options with their variables, and the exit codes. */
    static List<PublicName> globals() {
        var names = new CommandNames();
        for (var option : GlobalOptions.all()) {
            names.option("takhin", option);
            if (!option.equals(GlobalOptions.HELP)) {
                names.all.add(PublicName.optional(GlobalOptions.variable(option), Role.INPUT, "variable"));
            }
        }
        for (var exit : ExitCode.values()) {
            names.all.add(PublicName.optional("exit " + exit.code(), Role.OUTPUT, Values.name(exit)));
        }
        return names.all;
    }

    /** A command with its options, arguments, exit codes and output. */
    static List<PublicName> of(Description description) throws IOException {
        var names = new CommandNames();
        var command = "takhin " + description.name();
        names.all.add(PublicName.optional(command, Role.INPUT, PublicName.COMMAND));
        description.options().forEach(option -> names.option(command, option));
        for (int i = 0; i < description.arguments().size(); i++) {
            names.argument(
                    command + " argument " + (i + 1), description.arguments().get(i));
        }
        for (var exit : description.everyExit()) {
            if (!ExitCode.COMMON.contains(exit)) {
                names.all.add(PublicName.optional(command + " exit " + exit.code(), Role.OUTPUT, ""));
            }
        }
        if (description.output().isPresent()) {
            var schema = new String(JsonSchema.of(command, description.output().get()), StandardCharsets.UTF_8);
            names.all.addAll(SchemaNames.of(command + " output", Role.OUTPUT, schema));
        }
        return names.all;
    }

    private void option(String command, Option<?> option) {
        var name = command + " " + option.name();
        var presence = isRequired(option) ? Presence.REQUIRED : Presence.OPTIONAL;
        all.add(new PublicName(name, Role.INPUT, presence, option.shape() == Option.Shape.FLAG ? "flag" : "option"));
        for (var alias : option.names().subList(0, option.names().size() - 1)) {
            all.add(PublicName.optional(name + " alias " + alias, Role.INPUT, ""));
        }
        repeatable(name, option.shape() == Option.Shape.LIST);
        values(name, option.completes());
    }

    private static boolean isRequired(Option<?> option) {
        try {
            var _ = option.reader().apply(List.of());
            return false;
        } catch (IllegalArgumentException _) {
            return true;
        }
    }

    private void argument(String name, Argument<?> argument) {
        var presence = argument.countMin() > 0 ? Presence.REQUIRED : Presence.OPTIONAL;
        all.add(new PublicName(name, Role.INPUT, presence, "argument"));
        repeatable(name, argument.countMax() > 1);
        values(name, argument.completes());
    }

    /** This is an entry of its own, so that becoming repeatable is growth. */
    private void repeatable(String name, boolean isRepeatable) {
        if (isRepeatable) {
            all.add(PublicName.optional(name + " repeated", Role.INPUT, ""));
        }
    }

    private void values(String name, Completes completes) {
        switch (completes) {
            case Completes.Words(var words) -> keywords(name, words);
            case Completes.Offsets(var words) -> keywords(name, words);
            case Completes.Several(var each) -> values(name, each);
            case Completes.Live _ -> {}
        }
    }

    private void keywords(String name, List<String> words) {
        words.stream()
                .filter(KEYWORD.asMatchPredicate())
                .forEach(word -> all.add(PublicName.value(name, Role.INPUT, word.replace("=", ""))));
    }
}
