package io.takhin.daemon.file;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.VarHandle;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Linux file functions that Java does not provide. Thread-safe. */
final class LibC {

    /** Matches Linux 5.8 and later. Earlier kernels do not report write errors to callers of syncfs. */
    private static final Pattern KERNEL = Pattern.compile("(?:[6-9]|\\d\\d|5\\.(?:[89]|\\d\\d))\\b.*");

    private static final int SYNC_FILE_RANGE_WRITE = 2;

    private LibC() {}

    /** Whether this system has these functions; must be checked first. */
    static boolean available() {
        return System.getProperty("os.name").equals("Linux")
                && KERNEL.matcher(System.getProperty("os.version")).matches();
    }

    /** Sets the umask of this process. */
    static void umask(int mode) throws IOException {
        call("umask", state -> (int) Functions.UMASK.invokeExact(state, mode));
    }

    /** Opens a file or a directory for reading. */
    static int open(Path path) throws IOException {
        try (var arena = Arena.ofConfined()) {
            var name = arena.allocateFrom(path.toString());
            return call("open", state -> (int) Functions.OPEN.invokeExact(state, name, 0));
        }
    }

    static void close(int descriptor) throws IOException {
        call("close", state -> (int) Functions.CLOSE.invokeExact(state, descriptor));
    }

    /** Syncs the file system of an open file. */
    static void syncFileSystem(int descriptor) throws IOException {
        call("syncfs", state -> (int) Functions.SYNCFS.invokeExact(state, descriptor));
    }

    /** Starts writing a part of an open file to disk, without waiting for it. */
    static void startWriting(int descriptor, long from, long bytes) throws IOException {
        call("sync_file_range", state ->
                (int) Functions.SYNC_FILE_RANGE.invokeExact(state, descriptor, from, bytes, SYNC_FILE_RANGE_WRITE));
    }

    private interface Call {
        int with(MemorySegment state) throws Throwable;
    }

    private static int call(String name, Call call) throws IOException {
        try (var arena = Arena.ofConfined()) {
            var state = arena.allocate(Functions.STATE);
            int result = call.with(state);
            if (result == -1) {
                throw new IOException(name + " failed with error number " + (int) Functions.ERRNO.get(state, 0L));
            }
            return result;
        } catch (IOException e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException(name + " is not available", e);
        }
    }

    /**
     * The native functions. They are looked up at the first call, so that {@link #available} works on systems without
     * them.
     */
    private static final class Functions {
        private static final Linker LINKER = Linker.nativeLinker();
        private static final MemoryLayout STATE = Linker.Option.captureStateLayout();
        private static final VarHandle ERRNO = STATE.varHandle(MemoryLayout.PathElement.groupElement("errno"));

        private static final MethodHandle OPEN = function(
                "open",
                FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.ADDRESS, ValueLayout.JAVA_INT),
                Linker.Option.firstVariadicArg(2));
        private static final MethodHandle CLOSE =
                function("close", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        private static final MethodHandle SYNCFS =
                function("syncfs", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        private static final MethodHandle UMASK =
                function("umask", FunctionDescriptor.of(ValueLayout.JAVA_INT, ValueLayout.JAVA_INT));
        private static final MethodHandle SYNC_FILE_RANGE = function(
                "sync_file_range",
                FunctionDescriptor.of(
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_INT,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_LONG,
                        ValueLayout.JAVA_INT));

        @SuppressWarnings("restricted")
        private static MethodHandle function(String name, FunctionDescriptor type, Linker.Option... more) {
            var options = new Linker.Option[more.length + 1];
            System.arraycopy(more, 0, options, 0, more.length);
            options[more.length] = Linker.Option.captureCallState("errno");
            return LINKER.downcallHandle(LINKER.defaultLookup().findOrThrow(name), type, options);
        }
    }
}
