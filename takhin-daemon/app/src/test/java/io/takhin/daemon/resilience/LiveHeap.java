package io.takhin.daemon.resilience;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;

/** The objects on the heap of another JVM that are in use. */
final class LiveHeap {

    private LiveHeap() {}

    /** Their total size, after a full collection. */
    static long bytes(long pid) {
        var jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd");
        try {
            var process = new ProcessBuilder(jcmd.toString(), String.valueOf(pid), "GC.class_histogram")
                    .redirectErrorStream(true)
                    .start();
            var histogram = new String(process.getInputStream().readAllBytes(), UTF_8).strip();
            // The last line has the totals of objects and bytes.
            return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
