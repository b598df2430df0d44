package io.takhin.daemon.app.health;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.cluster.Problem;
import io.takhin.daemon.file.ProcessLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFaultsTest {

    @TempDir
    Path directory;

    @Test
    void reportsTheFirstFailureOfTheDiskInTheHealth() {
        // Given
        var faults = new NodeFaults(directory, 1);

        // When
        faults.storageFailed("log orders-0", new IOException("input/output error"));
        faults.storageFailed("log orders-1", new IOException("input/output error"));

        // Then
        assertEquals(List.of(Problem.STORAGE_FAILED.reason("log orders-0: input/output error")), faults.reasons());
    }

    @Test
    void reportsThatTheDiskIsFullUpToTheReserve() {
        // When
        var reasons = new NodeFaults(directory, Long.MAX_VALUE).reasons();

        // Then
        assertEquals("storage-full", reasons.getFirst().code());
    }

    @Test
    void deletesUnreadableRecordsOnlyOnRequest() {
        // Given: an operator acknowledges a disk that was repaired
        var faults = new NodeFaults(directory, 1);
        faults.watchCoordinators(() -> Optional.of("a record can't be read"), () -> 3);
        faults.replicaRepaired("orders-0", "400 bytes");

        // When
        int acknowledged = faults.acknowledge(false);
        int deleted = faults.acknowledge(true);

        // Then
        assertEquals(1, acknowledged);
        assertEquals(3, deleted);
    }

    @Test
    void exitsAfterAFatalFault() throws InterruptedException {
        // Given
        var faults = new NodeFaults(directory, 1);

        // When: the node is also removed, which would close it
        faults.fatal("apply", new IllegalStateException("no such state"));
        faults.removed("a-cluster");

        // Then
        assertEquals(NodeFaults.End.FAULT, faults.awaitEnd());
        assertTrue(faults.reasons().isEmpty());
    }

    @Test
    void exitsInOrderOnceTheNodeWasRemoved() throws InterruptedException {
        // Given
        var faults = new NodeFaults(directory, 1);

        // When
        faults.removed("a-cluster");

        // Then
        assertEquals(NodeFaults.End.REMOVED, faults.awaitEnd());
    }

    @Test
    void warnsWhenFourFifthsOfALimitAreUsed() {
        // When
        var before = NodeFaults.nearLimits(new ProcessLimits(799, 1000, 51_999, 65_000));
        var after = NodeFaults.nearLimits(new ProcessLimits(800, 1000, 52_000, 65_000));

        // Then
        assertEquals(List.of(), before);
        assertEquals(2, after.size());
        assertTrue(after.getFirst().message().startsWith("800 of 1000 file descriptors"), after::toString);
        assertTrue(after.getLast().message().contains("raise vm.max_map_count"), after::toString);
    }
}
