package io.takhin.cli.restart;

import java.io.IOException;
import java.time.Duration;
import java.util.OptionalInt;

/** Runs the operator's commands. */
interface Shell {

    /** Creates the process of a command. The command begins with {@link Job#begin}, or never. */
    Job prepare(String command) throws IOException;

    /** Whether a process still runs, which an earlier run may have created. */
    boolean isRunning(Journal.Child child);

    /** The process of a command. Once it has begun, it continues if this program ends. */
    interface Job {

        Journal.Child child();

        void begin() throws IOException;

        /** The exit status; empty if the command still runs after the timeout. */
        OptionalInt await(Duration timeout) throws InterruptedException;

        /** Ends the command and its descendants. */
        void stop() throws InterruptedException;
    }
}
