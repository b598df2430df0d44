package io.takhin.cli.shell;

import io.takhin.cli.command.Argument;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Lines;
import io.takhin.cli.command.Values;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * {@code batch}.
 *
 * @param lines runs the nested command lines
 */
public record BatchCommand(Supplier<Lines> lines) implements Command {

    private static final Argument<String> FILE =
            Argument.one("FILE", "the file of commands, - for standard input", Completes.FILE, Values::text);

    @Override
    public Description description() {
        return Description.of("batch", "run the commands in a file in one process")
                .details("One command per line, without the word takhin. Quotes, backslashes and # work as in a shell;"
                        + " a backslash at the end continues the line. Other shell syntax is not supported.")
                .details("Stops at the first command that fails and exits with its code. A file is checked before its"
                        + " first command runs: if a line is invalid, nothing runs and the exit code is 2."
                        + " Standard input is run line by line, and its commands have no input of their own.")
                .details("Options given here are the defaults of every line.")
                .arguments(FILE)
                .example("takhin batch topics.txt --context dev", "many changes in one process")
                .example("printf '%s\\n' 'topic list' health | takhin batch -", "from a pipe")
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var name = invocation.get(FILE);
        var env = GlobalOptions.inherited(
                invocation.globals(), invocation.console().env());
        var batch = new Batch(new Session(lines.get(), env), invocation.console());
        if (name.equals("-")) {
            batch.runStream(invocation.console().in());
        } else {
            batch.runFile(name, text(name));
        }
    }

    private static String text(String name) {
        try {
            return Files.readString(Path.of(name));
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + name + ": " + FileErrors.reason(e), e);
        }
    }
}
