package io.takhin.cli.shell;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Commands that exist only in the REPL. */
enum ReplCommands {
    /** Shows help. */
    HELP("help ? \\? \\h"),
    /** Leaves. */
    EXIT("exit quit \\q"),
    /** Lists earlier lines. */
    HISTORY("history \\s"),
    /** Clears the screen. */
    CLEAR("clear");

    private static final Map<String, ReplCommands> BY_NAME = byName();

    private final String names;

    ReplCommands(String names) {
        this.names = names;
    }

    private static Map<String, ReplCommands> byName() {
        var all = new LinkedHashMap<String, ReplCommands>();
        for (var command : values()) {
            List.of(command.names.split(" ")).forEach(name -> all.put(name, command));
        }
        return all;
    }

    /** Whether a line starts with a REPL command, or is a shell command after {@code !}. */
    static boolean isReplLine(String line) {
        var text = line.stripLeading();
        return text.startsWith("!") || BY_NAME.containsKey(text.split("\\s", 2)[0]);
    }

    /** The REPL command of these words; null for a regular takhin command. */
    static @Nullable ReplCommands of(List<String> words) {
        return BY_NAME.get(words.getFirst());
    }

    /** Names to complete, with their descriptions. */
    static Map<String, String> candidates() {
        var candidates = new LinkedHashMap<String, String>();
        candidates.put("exit", "leave with the exit code of the last command");
        candidates.put("history", "list earlier lines");
        candidates.put("clear", "clear the screen");
        return candidates;
    }

    /** The help text. */
    static String help() {
        return """
            In this shell, type commands without "takhin". In addition:

              help, ?          list the commands; help COMMAND describes one
              exit, quit       leave, as does Ctrl-D
              history          list earlier lines; Ctrl-R searches them
              clear            clear the screen
              COMMAND | LESS   pass the output to shell commands
              COMMAND >FILE    write the output to a file; >> appends
              COMMAND <FILE    read the input from a file
              !COMMAND         run a shell command

            """;
    }
}
