package io.takhin.daemon.app;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The part of the {@link NodeFileMatrix} that CI has time for. */
@Tag("long")
class DamagedNodeFilesIT {

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void aDamagedAndALaggingNodeLoseNothing(@TempDir Path directory) throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3)) {
            new NodeFileMatrix(cluster, true).checkEachFileOnce();
        }
    }
}
