package io.takhin.daemon.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.port.PartitionCapacity;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

class ProcessLimitsTest {

    private static final long LARGE_HEAP = 8L << 30;

    @Test
    @EnabledOnOs(OS.LINUX)
    void readsWhatLinuxGrantsAProcess() {
        // When
        var limits = ProcessLimits.read();

        // Then
        assertTrue(limits.files() > 3 && limits.files() < limits.filesMax(), limits::toString);
        assertTrue(limits.mappings() > 10 && limits.mappings() < limits.mappingsMax(), limits::toString);
        assertTrue(limits.mappingsMax() >= 65_530, limits::toString);
    }

    @Test
    void limitsOpenLogsByFilesAndHeap() {
        assertEquals(139_810, new ProcessLimits(100, 524_288, 500, 65_530).openLogsMax(heap(LARGE_HEAP), 0));
        assertEquals(50, new ProcessLimits(100, 400, 500, 65_530).openLogsMax(heap(LARGE_HEAP), 0));
        assertEquals(1436, new ProcessLimits(100, 4096, 500, 65_530).openLogsMax(heap(LARGE_HEAP), 0));
        assertEquals(2620, new ProcessLimits(100, 524_288, 500, 65_530).openLogsMax(heap(300 << 20), 30_000));
        assertEquals(5120, new ProcessLimits(0, 0, 0, 0).openLogsMax(heap(300 << 20), 0));
    }

    @Test
    void limitsPartitionsByTheHeapAlone() {
        assertEquals(
                new PartitionCapacity(104_857, "raise its heap size, now 1024 MiB (-Xmx in TAKHIN_JAVA_OPTS)"),
                ProcessLimits.partitions(heap(1 << 30)));
    }

    @Test
    void tlsLeavesAllPartitionsAndEnoughOpenLogs() {
        var tls = new MemoryBudget(384 << 20, true);
        assertEquals(ProcessLimits.partitions(heap(384 << 20)), ProcessLimits.partitions(tls));
        assertTrue(new ProcessLimits(0, 0, 0, 0).openLogsMax(tls, 4000) >= 4000);
    }

    private static MemoryBudget heap(long bytes) {
        return new MemoryBudget(bytes, false);
    }
}
