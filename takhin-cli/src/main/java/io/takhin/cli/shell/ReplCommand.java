package io.takhin.cli.shell;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.Description;
import io.takhin.cli.command.EndedException;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Globals;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.command.Lines;
import io.takhin.cli.terminal.SystemTerminal;
import io.takhin.cli.terminal.TerminalLease;
import java.io.IOException;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * {@code repl}.
 *
 * @param clients for the health in the prompt
 * @param lines creates the runner of command lines, given the terminal that they can use
 * @param releaseSignals called before the first prompt, because Ctrl-C then cancels only the running command
 */
public record ReplCommand(Clients clients, Function<Supplier<TerminalLease>, Lines> lines, Runnable releaseSignals)
        implements Command {

    @Override
    public Description description() {
        return Description.of("repl", "start an interactive shell with completion and history")
                .details("Type commands without takhin. TAB completes commands, options, names and config values;"
                        + " invalid words are red; an open quote or a backslash at the end continues on the next line."
                        + " The prompt shows the context or address, green if the cluster is healthy, else red with the"
                        + " reason.")
                .details("help, history, clear and exit work as in other shells. COMMAND | SHELL-COMMAND and"
                        + " COMMAND >FILE pass on the output, COMMAND <FILE reads input, and !SHELL-COMMAND runs"
                        + " anything else.")
                .details("Ctrl-C cancels the running command or discards the line. Ctrl-D leaves with the exit code"
                        + " of the last command. Long output goes through PAGER (default: less).")
                .details("Lines that start with a space or seem to contain a secret are not saved in the history."
                        + " If standard input is not a terminal, the command works like \"takhin batch -\", and also"
                        + " knows help, history and exit.")
                .details("Options given here are the defaults of every line.")
                .example("takhin repl", "use the current context")
                .example("takhin repl --context dev", "use another context")
                .build();
    }

    @Override
    public void run(Invocation invocation) throws IOException, InterruptedException {
        var console = invocation.console();
        var env = GlobalOptions.inherited(invocation.globals(), console.env());
        if (!console.attached().in() || !console.attached().out()) {
            new Batch(new Session(lines.apply(SystemTerminal::forView), env), console).runPipedRepl(console.in());
            return;
        }
        releaseSignals.run();
        ExitCode last;
        Supplier<Globals> globals = () -> GlobalOptions.resolve(option -> List.of(), env);
        try (var terminal = SystemTerminal.forTyping();
                var status = new ClusterStatus(clients, globals)) {
            var session = new Session(lines.apply(() -> new TerminalLease(terminal, false)), env);
            last = new Repl(session, console, terminal, status, globals, clients).run();
        }
        if (last != ExitCode.OK) {
            throw new EndedException(last);
        }
    }
}
