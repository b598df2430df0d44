package io.takhin.cli.command;

/** Ends a command with an exit code and without a further message. */
public final class EndedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final ExitCode code;

    public EndedException(ExitCode code) {
        super("ended with " + code.code(), null, false, false);
        this.code = code;
    }

    public ExitCode code() {
        return code;
    }
}
