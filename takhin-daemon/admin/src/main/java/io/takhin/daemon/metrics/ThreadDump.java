package io.takhin.daemon.metrics;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * Creates dumps of the platform threads. Virtual ones are omitted: in JDK 25.0.3,
 * {@code HotSpotDiagnosticMXBean.dumpThreads} can crash the JVM while it reads their stacks.
 */
public final class ThreadDump {

    private static final int CHARS_MAX = 4 << 20;

    private ThreadDump() {}

    /** Creates a dump of about 4 Mi characters at most. */
    public static String take() {
        var text = new StringBuilder(deadlocks());
        for (var thread : ManagementFactory.getThreadMXBean().dumpAllThreads(false, false)) {
            if (text.length() > CHARS_MAX) {
                return text + "(truncated)\n";
            }
            text.append(describe(thread)).append("\n\n");
        }
        return text.toString();
    }

    /** {@link ThreadInfo#toString} has only eight frames. */
    private static String describe(ThreadInfo thread) {
        return "#" + thread.getThreadId() + " \"" + thread.getThreadName() + "\" " + thread.getThreadState()
                + (thread.getLockName() == null ? "" : " on " + thread.getLockName())
                + (thread.getLockOwnerName() == null ? "" : " of " + thread.getLockOwnerName())
                + Arrays.stream(thread.getStackTrace())
                        .map(frame -> "\n    at " + frame)
                        .collect(Collectors.joining());
    }

    private static String deadlocks() {
        var beans = ManagementFactory.getThreadMXBean();
        long[] ids = beans.findDeadlockedThreads();
        if (ids == null) {
            return "deadlocked platform threads: none\n\n";
        }
        var names = Arrays.stream(beans.getThreadInfo(ids))
                .map(info -> info.getThreadName() + " waits for " + info.getLockOwnerName())
                .toList();
        return "deadlocked platform threads: " + String.join("; ", names) + "\n\n";
    }
}
