package io.takhin.cli.terminal;

import java.io.IOException;
import org.jline.terminal.Terminal;

/**
 * The use of the process's terminal. A process has only one, so a command in the REPL shares the REPL's.
 *
 * @param owned whether closing the lease closes the terminal
 */
public record TerminalLease(Terminal terminal, boolean owned) implements AutoCloseable {

    @Override
    public void close() throws IOException {
        if (owned) {
            terminal.close();
        }
    }
}
