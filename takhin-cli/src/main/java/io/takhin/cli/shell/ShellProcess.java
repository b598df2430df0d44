package io.takhin.cli.shell;

import io.takhin.cli.command.ExitCode;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;

/** Runs shell scripts with {@code sh} on the user's terminal. */
record ShellProcess(Map<String, String> env) {

    /** Runs a takhin command that writes to this stream. */
    interface Source {
        ExitCode run(OutputStream out) throws IOException, InterruptedException;
    }

    /** Runs a script and waits for it; returns its exit status. */
    int run(String script) throws IOException, InterruptedException {
        return await(start(script, ProcessBuilder.Redirect.INHERIT));
    }

    /** Runs a script with the output of a takhin command as its input; returns the exit code of the command. */
    ExitCode pipe(Source source, String script) throws IOException, InterruptedException {
        var process = start(script, ProcessBuilder.Redirect.PIPE);
        ExitCode code;
        try (var out = process.getOutputStream()) {
            code = source.run(out);
        } catch (IOException e) {
            code = ExitCode.OK; // the script has closed its input
        }
        await(process);
        return code;
    }

    private Process start(String script, ProcessBuilder.Redirect input) throws IOException {
        var builder = new ProcessBuilder(List.of("sh", "-c", script))
                .redirectInput(input)
                .redirectOutput(ProcessBuilder.Redirect.INHERIT)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        // The REPL's options also apply to a takhin process started by the script.
        env.forEach((name, value) -> {
            if (name.startsWith("TAKHIN_")) {
                builder.environment().put(name, value);
            }
        });
        return builder.start();
    }

    private static int await(Process process) throws InterruptedException {
        try {
            return process.waitFor();
        } catch (InterruptedException e) {
            process.destroy();
            throw e;
        }
    }
}
