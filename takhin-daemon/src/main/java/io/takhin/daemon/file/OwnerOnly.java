package io.takhin.daemon.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Protects files of this process from other users of the machine. */
public final class OwnerOnly {

    private static final int GROUP_AND_OTHERS = 0_077;
    private static final Path STATUS = Path.of("/proc/self/status");

    private OwnerOnly() {}

    /**
     * Sets the umask, so that every new file of this process has mode 0600 and every directory 0700, whichever library
     * creates it. Does nothing on unsupported systems.
     *
     * @throws IOException if the system call fails
     */
    public static void fromNowOn() throws IOException {
        if (!isSet() && LibC.available()) {
            LibC.umask(GROUP_AND_OTHERS);
        }
    }

    /**
     * Whether the umask is already set. The launcher of the packages sets it, because the first call of a system
     * function from Java takes a tenth of a second.
     */
    private static boolean isSet() throws IOException {
        return Files.exists(STATUS)
                && Files.readString(STATUS).contains("\nUmask:\t%04o\n".formatted(GROUP_AND_OTHERS));
    }
}
