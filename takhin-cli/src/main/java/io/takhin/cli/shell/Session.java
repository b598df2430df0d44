package io.takhin.cli.shell;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Lines;
import io.takhin.cli.console.Console;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.io.InputStream;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Runs command lines sequentially. Used by one thread.
 *
 * @param env the environment, which contains the options of the surrounding command
 */
record Session(Lines lines, Map<String, String> env) {

    /** Commands that need the whole process, or would never end. */
    private static final Set<String> REFUSED = Set.of("repl", "batch", "serve");

    /** Checks a line without running it; empty if it is valid. */
    Optional<AdminError> problem(List<String> words, Console console) {
        var refusal = refusal(words);
        return refusal.isPresent() ? refusal : lines.problem(words, in(console, console.in()));
    }

    /** Why a command can't be run in a session; empty if it can. */
    static Optional<AdminError> refusal(List<String> words) {
        return REFUSED.contains(words.getFirst())
                ? Optional.of(AdminError.of(
                        ErrorCode.USAGE, "\"takhin " + words.getFirst() + "\" can't be run within another command"))
                : Optional.empty();
    }

    /** Runs a line with this standard input. */
    ExitCode run(List<String> words, Console console, InputStream input) {
        return lines.run(words, in(console, input));
    }

    private Console in(Console console, InputStream input) {
        var own = new HashMap<>(env);
        var columns = console.env().get("COLUMNS");
        if (columns != null) {
            own.put("COLUMNS", columns);
        }
        return console.withIn(input).withEnv(Map.copyOf(own));
    }
}
