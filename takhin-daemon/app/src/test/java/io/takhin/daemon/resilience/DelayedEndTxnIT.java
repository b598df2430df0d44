package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The late requests of {@link DelayedEndTxn}, without other faults. */
class DelayedEndTxnIT {

    @Test
    void aLateCommitOrAbortDoesNotEndTheNextTransaction(@TempDir Path directory) throws Exception {
        // Given
        try (var cluster = ProcessCluster.startClusterOfOne(directory, Map.of());
                var producer = new DelayedEndTxn(cluster, 1)) {
            // When
            var result = producer.check();

            // Then
            assertEquals("late EndTxn requests in 5 transactions: {abort=2, commit=2}", result);
        }
    }
}
