package io.takhin.cli.command;

import java.io.IOException;

/** A command. An instance is used on one thread, for one run or, with {@code --watch}, for several. */
public interface Command {

    /** The description of the command, which never changes. */
    Description description();

    /**
     * Runs the command. A normal return means exit code 0.
     *
     * @throws io.takhin.common.error.TakhinException for every other exit code
     * @throws IOException if standard output fails, for example because the pipe was closed
     * @throws InterruptedException if the process is being terminated; pending output is flushed by then
     */
    void run(Invocation invocation) throws IOException, InterruptedException;
}
