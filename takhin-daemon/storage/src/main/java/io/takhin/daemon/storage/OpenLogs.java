package io.takhin.daemon.storage;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.retry.Retry;
import io.takhin.daemon.storage.log.Log;
import io.takhin.daemon.storage.log.SharedSyncs;
import java.io.IOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.util.LockUtils;

/**
 * Tracks the open logs, and closes each after it was idle for {@link #IDLE}, or earlier if too many are open. In that
 * case the least recently used logs close, and a thread that opens another log waits until they have. Thread-safe.
 */
final class OpenLogs {

    static final Duration IDLE = Duration.ofMinutes(2);

    /**
     * When too many logs are open, the surplus is closed, plus the maximum number divided by this value. Logs that
     * close together share their syncs.
     */
    private static final int CLOSED_SHARE = 8;

    private final Map<Log, Owner> open = new ConcurrentHashMap<>();
    private final SharedSyncs sync;
    private final SyncedOffsets offsets;
    private final IntSupplier openMax;
    private final Time time;
    private final Retry rests;

    /** Held while logs are chosen and closed. Must not be acquired while holding the monitor of an {@code Owner}. */
    private final ReentrantLock closing = new ReentrantLock();

    /** The user of an open log. */
    interface Owner {
        /** When the log was last needed, on the monotonic clock. */
        long usedNanos();

        /** Closes the log if it is committed and intact, and has not been used after {@code usedUntilNanos}. */
        void rest(long usedUntilNanos);
    }

    private record Use(Log log, Owner owner, long nanos) {}

    OpenLogs(SharedSyncs sync, SyncedOffsets offsets, IntSupplier openMax, Time time) {
        this.sync = sync;
        this.offsets = offsets;
        this.openMax = openMax;
        this.time = time;
        this.rests = new Retry("close idle logs", time::nanoseconds);
    }

    void add(Log log, Owner owner) {
        open.put(log, owner);
    }

    void remove(Log log) {
        open.remove(log);
    }

    List<Log> list() {
        return List.copyOf(open.keySet());
    }

    /** Commits the logs that pass a test, and returns the failures. */
    Map<PartitionId, Exception> commit(Predicate<Log> test) {
        return commit(open.keySet().stream().filter(test).toList());
    }

    /** Commits logs, and returns the failures. */
    Map<PartitionId, Exception> commit(List<Log> logs) {
        var failures = sync.commit(logs);
        // Before its first commit, a log does not know how much of its tail was synced.
        logs.stream()
                .filter(log -> !log.isClosed() && !failures.containsKey(log.id()))
                .forEach(log -> offsets.note(log.id(), log::synced));
        try {
            offsets.sync();
        } catch (IOException e) {
            logs.forEach(log -> failures.putIfAbsent(log.id(), e));
        }
        return failures;
    }

    /** Closes the least recently used logs if the maximum number of open logs is reached. */
    void makeRoom() {
        int max = openMax.getAsInt();
        if (open.size() >= max) {
            LockUtils.inLock(closing, () -> {
                int surplus = open.size() - max;
                if (surplus >= 0) {
                    var oldest = uses().sorted(Comparator.comparingLong(Use::nanos))
                            .limit(surplus + 1L + max / CLOSED_SHARE)
                            .toList();
                    // Forget idle producers, or the search for open transactions would open these logs again.
                    oldest.forEach(use -> use.log.forgetProducers(Long.MAX_VALUE));
                    rest(oldest, time.nanoseconds());
                }
            });
        }
    }

    /** Closes the logs that have been idle for {@link #IDLE}, except for those that background tasks need. */
    void restIdle() {
        long untilNanos = time.nanoseconds() - IDLE.toNanos();
        rest(
                uses().filter(use -> use.nanos - untilNanos <= 0 && !isWatched(use.log))
                        .toList(),
                untilNanos);
    }

    private static boolean isWatched(Log log) {
        return !log.manifest().transactions().byId().isEmpty()
                || (log.config().compact && log.manifest().hasDirtySegments());
    }

    /** Closes all logs that can rest. */
    void restAll() {
        rest(uses().toList(), time.nanoseconds());
    }

    private Stream<Use> uses() {
        return open.entrySet().stream()
                .filter(entry -> entry.getKey().files().damage().isEmpty())
                .map(entry -> new Use(
                        entry.getKey(), entry.getValue(), entry.getValue().usedNanos()));
    }

    /** Commits and closes logs. A log that can't be committed stays open, and its next flush reports the failure. */
    private void rest(List<Use> uses, long usedUntilNanos) {
        commit(uses.stream().map(Use::log).toList()).values().stream()
                .findAny()
                .ifPresentOrElse(rests::failed, rests::succeeded);
        uses.forEach(use -> use.owner.rest(usedUntilNanos));
    }
}
