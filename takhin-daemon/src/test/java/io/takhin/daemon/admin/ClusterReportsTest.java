package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.metrics.RaftGroup;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ClusterReportsTest {

    private static final String NEXT_STEP = "takhin recover inspect --help";

    private final FakeBackend backend = new FakeBackend();
    private final ClusterReports reports = new ClusterReports(
            backend,
            () -> backend,
            "1.2.3",
            true,
            "plaintext",
            List::of,
            () -> CompletableFuture.completedFuture(null));

    private Health.Reason notReady() {
        return reports.health().reasons().stream()
                .filter(reason -> reason.code().equals("not-ready"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void namesTheNextStepWhenTheQuorumIsLost() {
        // Given
        backend.ready = false;
        backend.quorumLost = true;

        // When
        var explained = reports.explained(AdminError.of(ErrorCode.NO_LEADER, "no leader"));

        // Then
        assertTrue(notReady().message().contains(NEXT_STEP), notReady().message());
        assertTrue(String.valueOf(explained.hint()).contains(NEXT_STEP), explained.hint());
    }

    @Test
    void advisesNoRecoveryBeforeTheVotersOfANewClusterHaveMet() {
        // Given
        backend.ready = false;
        backend.quorumLost = true;
        backend.raftGroups = List.of(new RaftGroup("metadata", "follower", null, 0, -1, -1, 0, List.of(), 0, 0));

        // Then
        assertEquals("opening logs: 3 of 10", notReady().message());
    }

    @Test
    void advisesNoRecoveryWhileTheVotersAreThere() {
        // Given
        backend.ready = false;

        // Then
        assertEquals("opening logs: 3 of 10", notReady().message());
        assertNull(reports.explained(AdminError.of(ErrorCode.NO_LEADER, "no leader"))
                .hint());
    }
}
