package io.takhin.daemon.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Uses {@code /proc}, and {@link LibC} where the kernel is new enough. */
final class Linux implements OperatingSystem {
    private static final int GROUP_AND_OTHERS = 0_077;
    private static final int KIB_SHIFT = 10;

    /**
     * Sets the umask only if the launcher has not. The launchers set it because the first call of a system function
     * from Java takes a tenth of a second.
     */
    @Override
    public void protectNewFiles() throws IOException {
        if (!line("self/status", "Umask:").equals(Optional.of("0077")) && LibC.available()) {
            LibC.umask(GROUP_AND_OTHERS);
        }
    }

    @Override
    public Optional<FileSystemSync> fileSystemOf(Path directory) {
        return LibC.available() ? FileSystemSync.open(directory) : Optional.empty();
    }

    @Override
    public void startWriteback(Path file, long from, long bytes) throws IOException {
        if (LibC.available()) {
            int descriptor = LibC.open(file);
            try {
                LibC.startWriting(descriptor, from, bytes);
            } finally {
                LibC.close(descriptor);
            }
        }
    }

    @Override
    public long mappings() {
        try (var lines = Files.lines(Path.of("/proc/self/maps"))) {
            return lines.count();
        } catch (IOException e) {
            return 0;
        }
    }

    @Override
    public long mappingsMax() {
        return line("sys/vm/max_map_count", "").map(Long::parseLong).orElse(0L);
    }

    @Override
    public long residentBytes() {
        return line("self/status", "VmRSS:")
                .map(size -> Long.parseLong(size.replace(" kB", "")) << KIB_SHIFT)
                .orElse(0L);
    }

    @Override
    public Optional<String> hostName() {
        return line("sys/kernel/hostname", "");
    }

    /** The rest of the first line with a prefix. */
    private static Optional<String> line(String file, String prefix) {
        try (var lines = Files.lines(Path.of("/proc", file))) {
            return lines.filter(line -> line.startsWith(prefix))
                    .findFirst()
                    .map(line -> line.substring(prefix.length()).strip());
        } catch (IOException e) {
            return Optional.empty();
        }
    }
}
