package io.takhin.daemon.backup;

import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Remembers since when a repeated task fails, and logs when that begins and ends. Thread-safe. */
final class FailureTracker {

    private static final Logger LOG = LoggerFactory.getLogger(FailureTracker.class);

    private final String what;
    private volatile @Nullable Failure failure;

    /**
     * A task that has failed ever since some time.
     *
     * @param sinceNanos by {@link System#nanoTime}
     * @param reason the last error
     */
    record Failure(long sinceNanos, String reason) {}

    /** Takes what to say about a failure, such as "the backup can't be stored". */
    FailureTracker(String what) {
        this.what = what;
    }

    /** The task has succeeded. */
    synchronized void works() {
        if (failure != null) {
            failure = null;
            LOG.atInfo().log("the backup continues");
        }
    }

    /** The task has failed, after it had made no progress since a time by {@link System#nanoTime}. */
    synchronized void fails(Exception problem, long sinceNanos) {
        LOG.atDebug().setCause(problem).log(what);
        var before = failure;
        var reason = problem instanceof IOException known ? FileErrors.reason(known) : problem.getMessage();
        failure = new Failure(
                before == null ? sinceNanos : before.sinceNanos, what + ": " + (reason == null ? problem : reason));
        if (before == null) {
            LOG.atWarn().addKeyValue("reason", reason).log(what + "; will retry");
        }
    }

    /** Empty while the task works. */
    Optional<Failure> failure() {
        return Optional.ofNullable(failure);
    }
}
