package io.takhin.daemon.app;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The whole {@link NodeFileMatrix}. */
@Tag("soak")
@Timeout(value = 1, unit = TimeUnit.HOURS)
class EveryNodeFileFaultIT {

    @Test
    void aDamagedAndALaggingNodeLoseNothing(@TempDir Path directory) throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3)) {
            new NodeFileMatrix(cluster, true).checkAll();
        }
    }

    @Test
    void aDamagedAndAnUpToDateNodeLoseNothing(@TempDir Path directory) throws Exception {
        try (var cluster = new EmbeddedCluster(directory, 3)) {
            new NodeFileMatrix(cluster, false).checkAll();
        }
    }
}
