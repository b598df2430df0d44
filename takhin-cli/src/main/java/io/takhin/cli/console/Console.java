package io.takhin.cli.console;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * The streams, environment and clocks of a command. Commands never use {@link System} directly.
 *
 * @param out standard output, only for data; buffered, so writers flush; writing to a closed pipe fails
 * @param err standard error, for all messages
 * @param attached which streams are terminals
 * @param clock the wall clock
 * @param nanoTime monotonic clock in ns
 */
public record Console(
        InputStream in,
        OutputStream out,
        PrintStream err,
        Map<String, String> env,
        Attached attached,
        InstantSource clock,
        LongSupplier nanoTime) {

    /** Which streams are terminals. */
    public record Attached(boolean in, boolean out, boolean err) {}

    /** A copy with another standard input. */
    public Console withIn(InputStream newIn) {
        return new Console(newIn, out, err, env, attached, clock, nanoTime);
    }

    /** A copy with another standard output. */
    public Console withOut(OutputStream newOut) {
        return new Console(in, newOut, err, env, attached, clock, nanoTime);
    }

    /** A copy with another setting of which streams are terminals. */
    public Console withAttached(Attached newAttached) {
        return new Console(in, out, err, env, newAttached, clock, nanoTime);
    }

    /** A copy with another environment. */
    public Console withEnv(Map<String, String> newEnv) {
        return new Console(in, out, err, newEnv, attached, clock, nanoTime);
    }

    /** Whether a question can be asked and answered. */
    public boolean canAsk() {
        return attached.in() && attached.err();
    }

    /** Writes text to standard output in UTF-8, and flushes it. */
    public void print(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.flush();
    }
}
