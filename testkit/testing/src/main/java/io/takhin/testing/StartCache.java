package io.takhin.testing;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.spi.ToolProvider;

/**
 * An AOT cache (JEP 514) of a node's start and first requests, which more than halves the CPU time that each node of a
 * test takes to start. All processes of a build share the one in {@code target}. Thread-safe.
 */
public final class StartCache {

    private static final Path ALL = Path.of("target", "start-cache").toAbsolutePath();

    private final Function<ClassPath, List<String>> program;
    private final Path directory;

    private int startsWithout;
    private ClassPath classPath = new ClassPath(System.getProperty("java.class.path"), List.of());

    /** A class path and the options that go with it. */
    public record ClassPath(String path, List<String> options) {}

    /**
     * Making a cache costs as much as several starts, so the first starts run without a cache unless one exists
     * already.
     *
     * @param startsWithout the number of starts before a cache is made
     * @param program a command that takes the flags of {@code takhin serve}
     */
    public StartCache(int startsWithout, Function<ClassPath, List<String>> program) {
        this.startsWithout = startsWithout;
        this.program = program;
        this.directory = ALL.resolve(build(classPath.path));
    }

    /** A name that changes with the class path and its files. */
    private static String build(String classPath) {
        long newestMs = 0;
        for (var entry : classPath.split(File.pathSeparator, -1)) {
            try (var files = Files.walk(Path.of(entry))) {
                newestMs = Math.max(
                        newestMs,
                        files.mapToLong(file -> file.toFile().lastModified())
                                .max()
                                .orElse(0));
            } catch (IOException missing) {
                // Java also ignores a missing class path entry.
            }
        }
        return Integer.toHexString(classPath.hashCode()) + "-" + newestMs;
    }

    /** Returns the class path and options for the next start of a node. Makes the cache if that is due. */
    public synchronized ClassPath next() {
        var path = directory.resolve("classpath");
        if (classPath.options.isEmpty() && (startsWithout-- <= 0 || Files.exists(path))) {
            try {
                Files.createDirectories(ALL);
                try (var file = FileChannel.open(
                                ALL.resolve("lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
                        var _ = file.lock()) {
                    if (!Files.exists(path)) {
                        deleteEarlier();
                        Files.createDirectories(directory);
                        Files.writeString(path, make());
                    }
                }
                classPath = new ClassPath(
                        Files.readString(path),
                        List.of(
                                "-XX:AOTCache=" + directory.resolve("start.aot"),
                                "-Xlog:disable",
                                "-XX:+UnlockDiagnosticVMOptions",
                                // At its own address, the cache's pages are shared between processes instead of copied.
                                "-XX:ArchiveRelocationMode=0",
                                // Most nodes end before compiling the training's methods would pay off.
                                "-XX:-AOTReplayTraining"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
        return classPath;
    }

    /** Deletes the caches of earlier builds, and what a killed process has left. */
    private static void deleteEarlier() throws IOException {
        try (var files = Files.walk(ALL)) {
            files.filter(file -> !file.equals(ALL) && !file.equals(ALL.resolve("lock")))
                    .sorted(Comparator.reverseOrder())
                    .map(Path::toFile)
                    .forEach(File::delete);
        }
    }

    /**
     * Makes the cache and returns its class path. Directories are packed into jars, because Java accepts only jars
     * there.
     */
    private String make() throws IOException {
        var jars = new ArrayList<String>();
        for (var entry : classPath.path.split(File.pathSeparator, -1)) {
            if (Files.isDirectory(Path.of(entry))) {
                var jar = directory.resolve(jars.size() + ".jar").toString();
                ToolProvider.findFirst("jar")
                        .orElseThrow()
                        .run(System.out, System.err, "--create", "--no-compress", "--file", jar, "-C", entry, ".");
                jars.add(jar);
            } else if (Files.exists(Path.of(entry))) {
                jars.add(entry);
            }
        }
        var path = String.join(File.pathSeparator, jars);
        train(path);
        return path;
    }

    private void train(String path) throws IOException {
        // Not below the build directory: the path of a UNIX socket has at most 107 bytes.
        var data = Files.createTempDirectory("training");
        var recording = List.of("-XX:AOTCacheOutput=" + directory.resolve("start.aot"), "-Xlog:disable");
        CacheTraining.run(program.apply(new ClassPath(path, recording)), program.apply(classPath), data);
        try (var files = Files.walk(data)) {
            files.sorted(Comparator.reverseOrder()).map(Path::toFile).forEach(File::delete);
        }
    }
}
