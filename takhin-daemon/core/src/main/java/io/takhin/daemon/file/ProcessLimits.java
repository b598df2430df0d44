package io.takhin.daemon.file;

import com.sun.management.UnixOperatingSystemMXBean;
import io.takhin.common.config.Limit;
import io.takhin.daemon.memory.MemoryBudget;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.port.PartitionCapacity;
import java.lang.management.ManagementFactory;

/**
 * The limits of this process and their usage; 0 if unknown.
 *
 * @param files open file descriptors
 * @param filesMax maximum number of file descriptors
 * @param mappings memory mappings
 * @param mappingsMax maximum number of memory mappings
 */
public record ProcessLimits(long files, long filesMax, long mappings, long mappingsMax) {

    /** The share of the file descriptors that files may use. The remaining quarter is reserved for connections. */
    private static final double FILES_SHARE = 0.75;

    /** Without this limit, clients could take the descriptors that the Raft log and the partitions need. */
    @Limit(
            of = "Connections of Kafka clients, as a share of the open files that the process may have; half of that"
                    + " from one address",
            value = "further connections are closed")
    private static final double CONNECTIONS_SHARE = 0.25;

    /** File descriptors reserved for jars, Raft logs, snapshots and the logs that are being opened. */
    private static final int FILES_RESERVED = 200;

    /**
     * File descriptors for each open log. It keeps its active segment open, and further files only during a read or a
     * commit.
     */
    private static final int FILES_EACH = 2;

    @Limit(
            of = "Heap of each partition of a node, in the pool `partitions`",
            value = "further partitions are refused with POLICY_VIOLATION")
    private static final int PARTITION_HEAP_BYTES = 1 << 10;

    @Limit(
            of = "Heap of each open log, in the pool `open-logs` and the rest of `partitions`; it also needs two file"
                    + " descriptors",
            value = "the logs that were used least recently are closed")
    private static final int OPEN_LOG_HEAP_BYTES = 12 << 10;

    /**
     * The lower bound for the limit on open logs. With fewer open logs, a node could spend its time on opening and
     * closing the logs of its coordinators.
     */
    private static final int OPEN_LOGS_MIN = 128;

    private static final int MIB_SHIFT = 20;

    /** Reads the values. Counting tens of thousands of descriptors takes some ms. */
    public static ProcessLimits read() {
        long files = 0;
        long filesMax = 0;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix) {
            files = openFiles(unix);
            filesMax = unix.getMaxFileDescriptorCount();
        }
        var system = OperatingSystem.current();
        return new ProcessLimits(files, filesMax, system.mappings(), system.mappingsMax());
    }

    /** The number of connections of clients that this process can serve besides its partitions. */
    public static int maxConnections() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? (int) Math.min(Integer.MAX_VALUE, unix.getMaxFileDescriptorCount() * CONNECTIONS_SHARE)
                : Integer.MAX_VALUE;
    }

    /**
     * The number of open file descriptors. Counting needs a descriptor itself, so the JDK throws an error if none is
     * left; the result is then the maximum.
     */
    private static long openFiles(UnixOperatingSystemMXBean unix) {
        try {
            return unix.getOpenFileDescriptorCount();
        } catch (InternalError e) {
            return unix.getMaxFileDescriptorCount();
        }
    }

    /** The number of logs that may be open at a time, by these limits and the heap that the partitions leave. */
    public int openLogsMax(MemoryBudget memory, int partitions) {
        double byFiles = filesMax == 0 ? Integer.MAX_VALUE : (filesMax * FILES_SHARE - FILES_RESERVED) / FILES_EACH;

        double byHeap = (memory.bytes(MemoryShare.OPEN_LOGS)
                        + memory.bytes(MemoryShare.PARTITIONS)
                        - (double) partitions * PARTITION_HEAP_BYTES)
                / OPEN_LOG_HEAP_BYTES;
        return (int) Math.max(1, Math.min(byFiles, Math.max(OPEN_LOGS_MIN, byHeap)));
    }

    /** The number of partitions that a heap allows. File descriptors are no limit, because closed logs need none. */
    public static PartitionCapacity partitions(MemoryBudget memory) {
        return new PartitionCapacity(
                (int) Math.min(Integer.MAX_VALUE, memory.bytes(MemoryShare.PARTITIONS) / PARTITION_HEAP_BYTES),
                "raise its heap size, now " + (memory.heapBytes() >> MIB_SHIFT) + " MiB (-Xmx in TAKHIN_JAVA_OPTS)");
    }
}
