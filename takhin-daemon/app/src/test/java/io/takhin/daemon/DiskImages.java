package io.takhin.daemon;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Small ext4 file systems in image files, each mounted on a directory. They can become full, hang, and lose what was
 * not synced. Only for users who may mount; removed on close.
 */
public final class DiskImages implements AutoCloseable {

    private final Path images;
    private final Map<Path, Path> mounted = new HashMap<>();
    private int count;

    /** Keeps the images in a directory. */
    public DiskImages(Path images) throws IOException {
        this.images = Files.createDirectories(images);
    }

    /** Mounts one with this many MiB on a directory; false if this user is not allowed to. */
    public boolean mount(Path directory, int sizeMib) throws IOException {
        Files.createDirectories(directory);
        var image = newImage();
        return run("truncate", "-s", sizeMib + "M", image.toString())
                && run("mkfs.ext4", "-q", "-m", "0", image.toString())
                && mount(image, directory);
    }

    private Path newImage() {
        return images.resolve("disk-" + count++);
    }

    /** Metadata is written to the image when something is synced, and otherwise only every few minutes. */
    private boolean mount(Path image, Path directory) throws IOException {
        boolean done = run("mount", "-o", "loop,commit=300", image.toString(), directory.toString());
        if (done) {
            mounted.put(directory, image);
        }
        return done;
    }

    /** Loses what is not synced, as a power failure does. No process may use the directory. */
    public void losePower(Path directory) throws IOException {
        var before = Objects.requireNonNull(mounted.get(directory));
        var after = newImage();
        require("cp", "--sparse=always", before.toString(), after.toString());
        require("umount", directory.toString());
        Files.delete(before);
        if (!mount(after, directory)) {
            throw new IOException("could not mount " + after);
        }
    }

    /** Blocks all writes and syncs until {@link #thaw}. */
    public void freeze(Path directory) throws IOException {
        require("fsfreeze", "--freeze", directory.toString());
    }

    /** Ends {@link #freeze}. */
    public void thaw(Path directory) throws IOException {
        require("fsfreeze", "--unfreeze", directory.toString());
    }

    @Override
    public void close() throws IOException {
        for (var directory : mounted.keySet()) {
            run("fsfreeze", "--unfreeze", directory.toString());
            // Unmounted lazily, because processes may still have open files.
            run("umount", "-l", directory.toString());
        }
    }

    private static void require(String... command) throws IOException {
        if (!run(command)) {
            throw new IOException("failed: " + String.join(" ", command));
        }
    }

    private static boolean run(String... command) throws IOException {
        try {
            var process = new ProcessBuilder(command)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            return process.onExit().join().exitValue() == 0;
        } catch (IOException e) {
            if (command[0].equals("mkfs.ext4") || command[0].equals("mount")) {
                // Not installed.
                return false;
            }
            throw e;
        }
    }
}
