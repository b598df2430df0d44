package io.takhin.daemon.cluster.admission;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The reasons for which this node and its peers have recently refused each other. Logs each reason once. Thread-safe.
 */
final class Refusals {

    private static final Logger LOG = LoggerFactory.getLogger(Refusals.class);

    /** A refused node retries continuously; after this long without an attempt the problem is considered solved. */
    private static final long PROBLEM_NANOS = 10_000_000_000L;

    private final Map<String, Long> lastNanos = new ConcurrentHashMap<>();
    private final LongSupplier nanoTime;

    Refusals(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
    }

    /** Records a reason unless it is empty, and returns it. */
    String note(String reason) {
        // A node that is starting is refused only for a moment.
        boolean lasts = !reason.isEmpty() && !reason.contains(MemberProcesses.STARTING);
        if (lasts && lastNanos.put(reason, nanoTime.getAsLong()) == null) {
            LOG.atWarn().addKeyValue("reason", reason).log("Two nodes refuse to communicate");
        }
        return reason;
    }

    List<String> recent() {
        long now = nanoTime.getAsLong();
        lastNanos.values().removeIf(at -> now - at > PROBLEM_NANOS);
        return lastNanos.keySet().stream().sorted().toList();
    }
}
