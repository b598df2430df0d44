package io.takhin.daemon.file;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * What a node uses of Linux beyond Java's API. The default methods are the portable implementation, which other systems
 * get, and Linux with {@code -Dtakhin.portable=true}. It is as durable, but syncs file by file. Thread-safe.
 */
public interface OperatingSystem {
    /** The operating system of this process. */
    static OperatingSystem current() {
        return System.getProperty("os.name").equals("Linux") && !Boolean.getBoolean("takhin.portable")
                ? new Linux()
                : new OperatingSystem() {};
    }

    /**
     * Sets the umask, so that every new file has mode 0600 and every directory 0700, whichever library creates it. The
     * portable implementation leaves that to the launcher.
     */
    default void protectNewFiles() throws IOException {}

    /** Opens the file system of a directory; empty if it can't be synced as a whole. */
    default Optional<FileSystemSync> fileSystemOf(Path directory) {
        return Optional.empty();
    }

    /**
     * Starts writing a part of a file to disk, without waiting for it. Otherwise the kernel collects writes for up to
     * 30 seconds; the next sync then has to write hundreds of megabytes and delays every other sync on that disk.
     */
    default void startWriteback(Path file, long from, long bytes) throws IOException {}

    /** The number of memory mappings of this process; 0 if unknown. */
    default long mappings() {
        return 0;
    }

    /** The maximum number of memory mappings of this process; 0 if unknown. */
    default long mappingsMax() {
        return 0;
    }

    /** The resident memory of this process; 0 if unknown. */
    default long residentBytes() {
        return 0;
    }

    /** The name of the machine, if it is known without a lookup in DNS, which may hang. */
    default Optional<String> hostName() {
        return Optional.empty();
    }
}
