package io.takhin.testing;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/** Small file systems in memory that fill up quickly; removed on close. */
public final class SmallDisks implements AutoCloseable {

    private static final String FILLER = "filler";

    private final List<Path> directories = new ArrayList<>();

    /** Mounts a file system of this many MiB on a directory; returns false if this user is not allowed to. */
    public boolean mount(Path directory, int sizeMib) throws IOException {
        Files.createDirectories(directory);
        boolean mounted =
                run("mount", "-t", "tmpfs", "-o", "size=" + sizeMib + "m", "takhin-test", directory.toString());
        if (mounted) {
            directories.add(directory);
        }
        return mounted;
    }

    /** Fills all mounted file systems completely. */
    public void fill() throws IOException {
        for (var directory : directories) {
            fill(directory, 0);
        }
    }

    /** Fills the file system of a directory until fewer than this many bytes are free. */
    public static void fill(Path directory, long freeBytes) throws IOException {
        var some = ByteBuffer.allocate(64 << 10);
        try (var file =
                FileChannel.open(directory.resolve(FILLER), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (freeBytes == 0 || Files.getFileStore(directory).getUsableSpace() >= freeBytes) {
                file.write(some.clear());
            }
        } catch (IOException e) {
            if (!String.valueOf(e.getMessage()).contains("No space left")) {
                throw e;
            }
        }
    }

    /** Frees space on all mounted file systems. */
    public void empty() throws IOException {
        for (var directory : directories) {
            empty(directory);
        }
    }

    /** Frees space on the file system of a directory. */
    public static void empty(Path directory) throws IOException {
        Files.delete(directory.resolve(FILLER));
    }

    @Override
    public void close() throws IOException {
        for (var directory : directories) {
            // Unmounted lazily, because processes may still have open files.
            run("umount", "-l", directory.toString());
        }
    }

    private static boolean run(String... command) throws IOException {
        var process = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        return process.onExit().join().exitValue() == 0;
    }
}
