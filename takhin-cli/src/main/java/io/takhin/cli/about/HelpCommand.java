package io.takhin.cli.about;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Values;
import io.takhin.cli.console.Style;
import java.io.IOException;
import java.util.List;
import java.util.function.BiFunction;

/**
 * {@code help}.
 *
 * @param pages looks up the lines of help; fails for unknown commands
 */
public record HelpCommand(BiFunction<List<String>, Style, List<String>> pages) implements Command {

    private static final Argument<List<String>> WORDS =
            Argument.many("COMMAND", "the command, such as topic create", 0, Completes.COMMAND, Values::text);

    @Override
    public Description description() {
        return Description.of("help", "show the help of a command")
                .details("The same as COMMAND --help. Without a command it lists all commands.")
                .arguments(WORDS)
                .example("takhin help topic create", "options and examples of topic create")
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException {
        var lines = pages.apply(invocation.get(WORDS), invocation.style());
        invocation.console().print(String.join("\n", lines) + "\n");
    }
}
