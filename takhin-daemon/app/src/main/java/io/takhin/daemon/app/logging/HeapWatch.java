package io.takhin.daemon.app.logging;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryNotificationInfo;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.util.stream.Collectors;
import javax.management.JMException;
import javax.management.Notification;
import javax.management.NotificationEmitter;
import javax.management.ObjectName;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs a class histogram when the heap is nearly full after a garbage collection. The process exits at the first
 * OutOfMemoryError, because its state is undefined then; at that point it is too late for diagnostics.
 */
public final class HeapWatch {

    private static final Logger LOG = LoggerFactory.getLogger(HeapWatch.class);

    private static final double NEARLY_FULL = 0.9;
    private static final int CLASSES = 30;
    private static final Duration INTERVAL_MIN = Duration.ofMinutes(10);

    private long loggedNs = System.nanoTime() - INTERVAL_MIN.toNanos();

    private HeapWatch() {}

    /** Starts to watch the heap of this process. */
    public static void start() {
        var watch = new HeapWatch();
        for (var pool : ManagementFactory.getMemoryPoolMXBeans()) {
            if (pool.getType() == MemoryType.HEAP && pool.isCollectionUsageThresholdSupported() && isOld(pool)) {
                pool.setCollectionUsageThreshold((long) (pool.getUsage().getMax() * NEARLY_FULL));
            }
        }
        if (ManagementFactory.getMemoryMXBean() instanceof NotificationEmitter emitter) {
            emitter.addNotificationListener((notification, _) -> watch.hear(notification), null, null);
        }
    }

    /** Whether a pool has the long-lived objects. */
    private static boolean isOld(MemoryPoolMXBean pool) {
        return pool.getName().contains("Old") || pool.getName().contains("Tenured");
    }

    private synchronized void hear(Notification notification) {
        long now = System.nanoTime();
        if (notification.getType().equals(MemoryNotificationInfo.MEMORY_COLLECTION_THRESHOLD_EXCEEDED)
                && now - loggedNs >= INTERVAL_MIN.toNanos()) {
            loggedNs = now;
            LOG.atWarn()
                    .log(
                            "The heap is nearly full after a collection; at the first OutOfMemoryError the process"
                                    + " ends. The largest classes are:\n"
                                    + "{}",
                            histogram());
        }
    }

    /** The classes whose objects use the most memory, with the number of objects and their size. */
    static String histogram() {
        try {
            var text = (String) ManagementFactory.getPlatformMBeanServer()
                    .invoke(
                            new ObjectName("com.sun.management:type=DiagnosticCommand"),
                            "gcClassHistogram",
                            // With -all, no garbage collection runs before the histogram.
                            new Object[] {new String[] {"-all"}},
                            new String[] {String[].class.getName()});
            return text.lines().limit(CLASSES).collect(Collectors.joining("\n"));
        } catch (JMException e) {
            return "unknown: " + e;
        }
    }
}
