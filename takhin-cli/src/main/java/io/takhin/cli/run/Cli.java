package io.takhin.cli.run;

import io.takhin.cli.command.Catalogue;
import io.takhin.cli.command.Command;
import io.takhin.cli.command.EndedException;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Globals;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.console.Console;
import io.takhin.cli.console.StandardOutput;
import io.takhin.cli.console.Style;
import io.takhin.cli.output.OutputForm;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import io.takhin.common.error.UnsupportedLevelException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs command lines and turns every failure into one error line and an exit code. */
public final class Cli {

    private final Catalogue catalogue;
    private final Console console;

    /** Creates a runner for these commands on this console. */
    public Cli(Catalogue catalogue, Console console) {
        this.catalogue = catalogue;
        this.console = console.withOut(new StandardOutput(console.out(), false));
    }

    /** Runs a command line; never throws. An interrupt ends it with {@link ExitCode#INTERRUPTED}. */
    public ExitCode run(List<String> words) {
        var code = ExitCode.INTERNAL;
        try {
            var parsed = new Parser(catalogue, console.env()).parse(words);
            // A switch over patterns generates a class at run time, which costs every command 8 ms.
            code = parsed instanceof Parser.Run run ? run(run) : help(((Parser.Help) parsed).path());
        } catch (TakhinException e) {
            code = failed(e, Optional.empty(), GlobalOptions.guessOutput(words, console.env()));
        } catch (RuntimeException e) {
            code = failed(internal(e), Optional.empty(), GlobalOptions.guessOutput(words, console.env()));
        } catch (NoClassDefFoundError e) {
            code = failed(notInClient(e), Optional.empty(), GlobalOptions.guessOutput(words, console.env()));
        }
        console.err().flush();
        return code;
    }

    /** Checks a command line without running it; empty if it is valid. */
    public Optional<AdminError> problem(List<String> words) {
        try {
            new Parser(catalogue, console.env()).parse(words);
            return Optional.empty();
        } catch (TakhinException e) {
            return Optional.of(e.error());
        }
    }

    private ExitCode help(List<String> path) {
        var style = Style.of(Style.When.AUTO, console.env(), console.attached().out());
        var text = String.join("\n", new HelpText(catalogue, style).of(path)) + "\n";
        try {
            console.print(text);
            return ExitCode.OK;
        } catch (IOException e) {
            return ioFailed(e, Optional.empty());
        }
    }

    private ExitCode run(Parser.Run run) {
        var invocation = new Invocation(Map.copyOf(run.values()), run.globals(), console);
        var code = run(run.command(), invocation);
        invocation.closingLines().forEach(console.err()::println);
        return code;
    }

    private ExitCode run(Command command, Invocation invocation) {
        var globals = Optional.of(invocation.globals());
        var form = invocation.globals().output();
        try {
            command.run(invocation);
            console.out().flush();
            return ExitCode.OK;
        } catch (TakhinException e) {
            return Thread.interrupted() ? interrupted(e.error(), invocation) : failed(e, globals, form);
        } catch (EndedException e) {
            return e.code();
        } catch (InterruptedException e) {
            return ExitCode.INTERRUPTED;
        } catch (IOException e) {
            return ioFailed(e, globals);
        } catch (UnsupportedLevelException e) {
            return failed(
                    TakhinException.of(ErrorCode.REFUSED, Causes.text(e), e)
                            .withHint("install the release that the node last ran with"),
                    globals,
                    form);
        } catch (RuntimeException e) {
            return failed(internal(e), globals, form);
        }
    }

    /** Ctrl-C can't take back a request that the node has begun to execute. */
    private static ExitCode interrupted(AdminError error, Invocation invocation) {
        if (error.applied() != Applied.NO) {
            invocation.warn("interrupted, but the change may have been made, or may still be completed");
        }
        return ExitCode.INTERRUPTED;
    }

    /** Reports a command of the daemon in the client package, which does not contain the daemon. */
    private static TakhinException notInClient(NoClassDefFoundError e) {
        if (!Causes.text(e).contains("io/takhin/daemon/")) {
            throw e;
        }
        return TakhinException.of(ErrorCode.USAGE, "this command is not part of the client package", e)
                .withHint("install the complete package of takhin");
    }

    private static TakhinException internal(RuntimeException e) {
        var error = new AdminError(
                ErrorCode.INTERNAL,
                "internal error: " + e,
                false,
                Applied.UNKNOWN,
                "run it again with -v and report the output");
        return new TakhinException(error, e);
    }

    /**
     * Handles a failed write. If the reader of a pipe has closed it, that is not an error. Everything else is a failure
     * of the file that the exception names.
     */
    private ExitCode ioFailed(IOException e, Optional<Globals> globals) {
        boolean output = e instanceof StandardOutput.FailedException;
        if (output && ((StandardOutput.FailedException) e).readerGone()) {
            return ExitCode.OK;
        }
        var message = output ? "can't write standard output: " + FileErrors.reason(e) : FileErrors.describe(e);
        var form = globals.map(Globals::output).orElse(OutputForm.TABLE);
        return failed(TakhinException.of(ErrorCode.STORAGE, message, e), globals, form);
    }

    private ExitCode failed(TakhinException e, Optional<Globals> globals, OutputForm form) {
        var when = globals.map(Globals::color).orElse(Style.When.AUTO);
        var style = Style.of(when, console.env(), console.attached().err());
        new ErrorReport(console.err(), style).print(e.error(), form);
        if (globals.map(Globals::verbose).orElse(false)) {
            e.printStackTrace(console.err());
        }
        return ExitCode.of(e.error().code());
    }
}
