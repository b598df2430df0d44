package io.takhin.daemon.backup;

import io.takhin.common.error.FileErrors;
import java.io.IOException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Tracks since when a repeated task has been failing, and logs when the failures begin and end. Thread-safe. */
final class FailureTracker {

    private static final Logger LOG = LoggerFactory.getLogger(FailureTracker.class);

    private final String what;
    private volatile @Nullable Failure failure;

    /**
     * An uninterrupted series of failures of the task.
     *
     * @param sinceNanos when the series began, as a {@link System#nanoTime} value
     * @param reason the last error
     */
    record Failure(long sinceNanos, String reason) {}

    /** Creates a tracker. {@code what} is the message for a failure, such as "the backup can't be stored". */
    FailureTracker(String what) {
        this.what = what;
    }

    /** Records that the task has succeeded. */
    synchronized void recordSuccess() {
        if (failure != null) {
            failure = null;
            LOG.atInfo().log("the backup continues");
        }
    }

    /**
     * Records a failure of the task, which has made no progress since {@code sinceNanos}, a {@link System#nanoTime}
     * value.
     */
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
