package io.takhin.cli.shell;

import io.takhin.cli.command.EndedException;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.console.Console;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Runs commands from a text up to the first that fails. Used by one thread. */
final class Batch {

    private static final int COMMAND_LENGTH_MAX = 1 << 20;

    /**
     * A command.
     *
     * @param line the number of its first line, from 1
     */
    private record Item(int line, List<String> words) {}

    private final Session session;
    private final Console console;
    private String name = "standard input";
    private int line;
    private int done;

    Batch(Session session, Console console) {
        this.session = session;
        this.console = console;
    }

    /** Checks all lines of a text, then runs them. */
    void runFile(String fileName, String text) throws IOException, InterruptedException {
        name = fileName;
        var items = new ArrayList<Item>();
        var reader = new BufferedReader(new StringReader(text));
        for (var item = next(reader); item.isPresent(); item = next(reader)) {
            check(item.get());
            items.add(item.get());
        }
        for (var item : items) {
            run(item, console.in());
        }
    }

    /** Runs commands as they arrive. */
    void runStream(InputStream in) throws IOException, InterruptedException {
        var reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        for (var item = next(reader); item.isPresent(); item = next(reader)) {
            check(item.get());
            run(item.get(), InputStream.nullInputStream());
        }
    }

    /** Runs the lines of a REPL without a terminal, which also knows the REPL's own commands. */
    void runPipedRepl(InputStream in) throws IOException, InterruptedException {
        var reader = new BufferedReader(new InputStreamReader(in, StandardCharsets.UTF_8));
        var history = new StringBuilder();
        for (var item = next(reader); item.isPresent(); item = next(reader)) {
            var words = new ArrayList<>(item.get().words());
            history.append(String.format("%5d  %s%n", item.get().line(), String.join(" ", words)));
            var own = ReplCommands.of(words);
            if (own == ReplCommands.EXIT) {
                return;
            }
            if (own == ReplCommands.HISTORY) {
                console.print(history.toString());
            } else if (own != ReplCommands.CLEAR) {
                if (own == ReplCommands.HELP) {
                    console.print(words.size() == 1 ? ReplCommands.help() : "");
                    words.set(0, "help");
                }
                var command = new Item(item.get().line(), words);
                check(command);
                run(command, InputStream.nullInputStream());
            }
        }
    }

    private Optional<Item> next(BufferedReader reader) throws IOException {
        var text = new StringBuilder();
        int first = line + 1;
        for (var next = reader.readLine(); next != null; next = reader.readLine()) {
            line++;
            text.append(next);
            if (text.length() > COMMAND_LENGTH_MAX) {
                throw bad(first, AdminError.of(ErrorCode.USAGE, "the command is longer than 1 MiB"));
            }
            var words = Words.ofCommand(text.toString());
            if (words.end() == Words.End.COMPLETE) {
                if (!words.words().isEmpty()) {
                    return Optional.of(new Item(first, words.texts()));
                }
                text.setLength(0);
                first = line + 1;
            } else {
                text.append('\n');
            }
        }
        if (!text.isEmpty()) {
            throw bad(first, AdminError.of(ErrorCode.USAGE, "the text ends within a quote or a continued line"));
        }
        return Optional.empty();
    }

    private void check(Item item) {
        session.problem(item.words(), console).ifPresent(problem -> {
            throw bad(
                    item.line(),
                    item.words().contains("|") ? problem.withHint("pipes work only on a terminal") : problem);
        });
    }

    private void run(Item item, InputStream input) throws InterruptedException {
        var code = session.run(item.words(), console, input);
        if (code == ExitCode.INTERRUPTED) {
            throw new InterruptedException();
        }
        if (code != ExitCode.OK) {
            console.err()
                    .println("takhin: stopped at line " + item.line() + " of " + name + ", which ended with "
                            + code.code() + "; " + doneBefore());
            throw new EndedException(code);
        }
        done++;
    }

    private String doneBefore() {
        return done + " before it " + (done == 1 ? "was" : "were") + " done";
    }

    /**
     * The error for a line that can't be run. It reports that nothing was applied, which refers to this line only and
     * not to earlier lines.
     */
    private TakhinException bad(int at, AdminError problem) {
        var message = "line " + at + " of " + name + ": " + problem.message();
        return new TakhinException(new AdminError(
                problem.code(),
                done == 0 ? message : message + "; " + doneBefore(),
                problem.retryable(),
                Applied.NO,
                problem.hint()));
    }
}
