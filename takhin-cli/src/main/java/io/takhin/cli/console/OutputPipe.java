package io.takhin.cli.console;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The pipe at standard output of this process, on Linux. The pipe buffers up to 64 KiB, so a successful write does not
 * mean that the reader has taken the data. Thread-safe.
 */
public final class OutputPipe {

    private static final int PAUSE_MS_MAX = 20;

    /** The types of files in {@code st_mode}. */
    private static final int TYPE_MASK = 0xF000;

    private static final int PIPE = 0x1000;
    private static final int DEVICE = 0x2000;
    private static final int FILE = 0x8000;
    private static final int SOCKET = 0xC000;

    /**
     * This stream's {@code available} calls FIONREAD, which works at both ends of a pipe. Closing the stream would
     * close standard output.
     */
    private final FileInputStream content = new FileInputStream(FileDescriptor.out);

    @SuppressWarnings("restricted") // The JDK can't find out whether a pipe has a reader without writing to it.
    private final MethodHandle poll = Linker.nativeLinker()
            .downcallHandle(
                    Linker.nativeLinker().defaultLookup().findOrThrow("poll"),
                    FunctionDescriptor.of(
                            ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_LONG, ValueLayout.JAVA_INT));

    private OutputPipe() {}

    /** Returns the pipe; empty unless the console writes to standard output of this process and that is a pipe. */
    public static Optional<OutputPipe> of(Console console) {
        return hasType(console, PIPE) ? Optional.of(new OutputPipe()) : Optional.empty();
    }

    /** Whether a console is known to write to a file or a device, and not to another program. */
    public static boolean isFileOrDevice(Console console) {
        return hasType(console, FILE) || hasType(console, DEVICE);
    }

    /** Whether a console is known to write to a socket. */
    public static boolean isSocket(Console console) {
        return hasType(console, SOCKET);
    }

    private static boolean hasType(Console console, int type) {
        try {
            return StandardOutput.isOfProcess(console.out())
                    && ((int) Files.getAttribute(Path.of("/proc/self/fd/1"), "unix:mode") & TYPE_MASK) == type;
        } catch (IOException | UnsupportedOperationException e) {
            return false;
        }
    }

    /**
     * Waits until the reader has taken all that was written; returns false after about {@code timeout}. It polls,
     * because no event reports an empty pipe.
     *
     * @throws StandardOutput.FailedException if the reader has closed the pipe before reading everything
     */
    public boolean awaitRead(Duration timeout) throws IOException {
        for (int waitedMs = 0; content.available() > 0; ) {
            if (waitedMs >= timeout.toMillis()) {
                return false;
            }
            int pauseMs = Math.clamp(waitedMs, 1, PAUSE_MS_MAX);
            if (isClosedWithin(pauseMs) && content.available() > 0) {
                throw new StandardOutput.FailedException(new IOException("Broken pipe"), true);
            }
            waitedMs += pauseMs;
        }
        return true;
    }

    /** The bytes that the reader has yet to take. */
    public int unreadBytes() {
        try {
            return content.available();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Whether the reader has closed the pipe. */
    public boolean isClosed() {
        return isClosedWithin(0);
    }

    private boolean isClosedWithin(int timeoutMs) {
        try (var arena = Arena.ofConfined()) {
            // A struct pollfd for descriptor 1 without events, which still reports POLLERR.
            return (int) poll.invokeExact(arena.allocateFrom(ValueLayout.JAVA_INT, 1, 0), 1L, timeoutMs) > 0;
        } catch (Throwable e) {
            throw new IllegalStateException("can't poll standard output", e);
        }
    }
}
