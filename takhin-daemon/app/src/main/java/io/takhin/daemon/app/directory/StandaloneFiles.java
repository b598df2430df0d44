package io.takhin.daemon.app.directory;

import java.nio.file.Files;
import java.nio.file.Path;

/** The files that only the data directory of a standalone node has. */
public final class StandaloneFiles {

    private StandaloneFiles() {}

    /** Whether a data directory has the metadata of a standalone node. */
    public static boolean hasMetadata(Path data) {
        return Files.exists(commands(data));
    }

    /** The file that says how far the logs of a standalone node are synced. */
    public static Path syncedOffsets(Path data) {
        return data.resolve("meta").resolve("offsets");
    }

    /** The command log of a standalone node. */
    public static Path commands(Path data) {
        return data.resolve("meta").resolve("commands");
    }
}
