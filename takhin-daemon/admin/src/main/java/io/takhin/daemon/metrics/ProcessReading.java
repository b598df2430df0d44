package io.takhin.daemon.metrics;

import com.sun.management.OperatingSystemMXBean;
import io.takhin.common.admin.metrics.ProcessMetrics;
import io.takhin.daemon.file.OperatingSystem;
import io.takhin.daemon.file.ProcessLimits;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.time.Duration;

/** Reads the state of this process from the JVM's management beans. */
final class ProcessReading {

    private ProcessReading() {}

    static long uptimeMs() {
        return ManagementFactory.getRuntimeMXBean().getUptime();
    }

    static ProcessMetrics now(ProcessLimits limits) {
        var system = ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class);
        var heap = ManagementFactory.getPlatformMXBean(MemoryMXBean.class).getHeapMemoryUsage();
        long directBytes = 0;
        for (var pool : ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class)) {
            directBytes += pool.getName().equals("direct") ? pool.getMemoryUsed() : 0;
        }
        long collections = 0;
        long collectionMs = 0;
        for (var collector : ManagementFactory.getGarbageCollectorMXBeans()) {
            collections += Math.max(0, collector.getCollectionCount());
            collectionMs += Math.max(0, collector.getCollectionTime());
        }
        return new ProcessMetrics(
                system.getAvailableProcessors(),
                Duration.ofNanos(Math.max(0, system.getProcessCpuTime())).toMillis(),
                heap.getUsed(),
                heap.getMax(),
                directBytes,
                collections,
                collectionMs,
                ManagementFactory.getThreadMXBean().getThreadCount(),
                limits.files(),
                limits.filesMax(),
                limits.mappings(),
                limits.mappingsMax(),
                OperatingSystem.current().residentBytes());
    }
}
