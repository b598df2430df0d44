package io.takhin.junit.process;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.Charset;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Kills processes and deletes directories after this JVM has ended.
 *
 * <p>A shutdown hook does not run after SIGKILL, and a paused node can't notice that its parent is gone. So one shell
 * reads a pipe from this JVM, on which each line adds ({@code +}) or removes ({@code -}) a process id or an absolute
 * path. The kernel closes the pipe however the JVM ends, and the shell then disposes of what is still listed. A process
 * is removed as soon as it has ended, because its id can be reused. Thread-safe.
 */
final class Reaper {

    /** The list is in the positional parameters. Ctrl-C reaches the whole process group, so signals are ignored. */
    private static final String SCRIPT = """
        trap '' HUP INT QUIT TERM
        while IFS= read -r line; do
          case $line in
            +*) set -- "$@" "${line#+}" ;;
            -*) for each; do shift; [ "$each" = "${line#-}" ] || set -- "$@" "$each"; done ;;
          esac
        done
        for each; do case $each in [1-9]*) kill -s KILL "$each" ;; esac; done
        # A node that is being killed can still create a file.
        for each; do case $each in /*) rm -rf "$each" || { sleep 1; rm -rf "$each"; } ;; esac; done
        """;

    private static @Nullable Reaper instance;

    private final Process shell;

    private Reaper() throws IOException {
        shell = new ProcessBuilder("/bin/sh", "-c", SCRIPT, "takhin-reaper")
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    /** The reaper of this JVM, which is started at the first call. */
    static synchronized Reaper get() throws IOException {
        if (instance == null || !instance.shell.isAlive()) {
            instance = new Reaper();
        }
        return instance;
    }

    void add(Process process) {
        send("+" + process.pid());
        var _ = process.onExit().thenRun(() -> send("-" + process.pid()));
    }

    void add(Path directory) {
        send("+" + directory.toAbsolutePath());
    }

    void remove(Path directory) {
        send("-" + directory.toAbsolutePath());
    }

    private synchronized void send(String line) {
        // The shell would delete the path up to the line break.
        if (line.contains("\n")) {
            throw new IllegalArgumentException("a path with a line break is not supported: " + line.substring(1));
        }
        try {
            shell.getOutputStream()
                    .write((line + "\n").getBytes(Charset.forName(System.getProperty("native.encoding"))));
            shell.getOutputStream().flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
