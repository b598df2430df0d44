package io.takhin.daemon.storage;

import io.takhin.daemon.core.replica.ProducerExpiry;
import io.takhin.daemon.memory.MemoryShare;
import io.takhin.daemon.retry.Retry;
import io.takhin.daemon.storage.compact.Compactor;
import io.takhin.daemon.storage.log.Log;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** The background tasks of a store. Each runs on one thread at a time. */
final class LogMaintenance {

    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    /** The number of logs that {@link #inspectSome} looks at. */
    private static final int INSPECTED = 1000;

    /**
     * Heap used per transactional producer. If the producers exceed the memory share for transaction state, all idle
     * producers are forgotten.
     */
    private static final int PRODUCER_BYTES = 500;

    private final StoreParts store;
    private final Collection<LogSlot> logs;
    private final Compactor compactor;
    private final Scrubber scrubber;
    private final Retry checkpoints;
    private Iterator<LogSlot> uninspected = Collections.emptyIterator();

    LogMaintenance(StoreParts store, Collection<LogSlot> logs, Compactor compactor) {
        this.store = store;
        this.logs = logs;
        this.compactor = compactor;
        this.checkpoints = new Retry("store the manifest of a log", store.time()::nanoseconds);
        this.scrubber = new Scrubber(logs, store.time());
    }

    /** Schedules all tasks. A compaction can occupy one of the threads for long. */
    void start(ScheduledExecutorService threads) {
        var options = store.options();
        every(threads, options.checkpointInterval(), "commit logs", this::checkpoint);
        every(threads, options.cleanerInterval(), "compact logs", this::compact);
        every(threads, CHECK_INTERVAL, "expire idle producers", this::expireProducers);
        every(threads, CHECK_INTERVAL, "inspect logs", this::inspectSome);
        every(threads, Duration.ofMinutes(1), "close idle logs", this::restIdle);
        every(threads, Duration.ofSeconds(1), "delete the files of logs", this::freeSpace);
        if (options.scrubBytesPerSecond() > 0) {
            every(threads, Duration.ofSeconds(1), "verify logs", () -> scrub(options.scrubBytesPerSecond()));
        }
    }

    private void every(ScheduledExecutorService threads, Duration interval, String what, Runnable task) {
        var retry = new Retry(what, store.time()::nanoseconds);
        var _ = threads.scheduleWithFixedDelay(
                () -> retry.runIfDue(task::run), interval.toNanos(), interval.toNanos(), TimeUnit.NANOSECONDS);
    }

    /**
     * Commits logs, to limit how much a standalone node must read again after a crash, and how much a replica must copy
     * again. The snapshots of data groups commit the remaining logs.
     */
    void checkpoint() {
        boolean all = store.keepsTails().getAsBoolean();
        store
                .open()
                .commit(log -> all
                        || log.manifest()
                                .active()
                                .filter(last -> last.baseOffset() > log.synced().endOffset())
                                .isPresent())
                .values()
                .stream()
                .findAny()
                .ifPresentOrElse(checkpoints::failed, checkpoints::succeeded);
    }

    /** Deletes the files of trimmed segments and deleted topics. The next flush reports a failure. */
    void freeSpace() {
        var _ = store.open().commit(Log::hasRemovedSegments);
        store.trash().deleteDue();
    }

    /** Compacts all logs that are due. */
    void compact() {
        compactor.run(store.open()::list, this::recordEnd);
    }

    /**
     * On a standalone node, advances the synced offsets over the records and markers that a compaction relies on.
     * Returns the failure, if any.
     */
    private Optional<Exception> recordEnd(Log log) {
        return store.keepsTails().getAsBoolean()
                        && !store.synced().reaches(log.id(), log.view().highWatermark())
                ? store.open().commit(List.of(log)).values().stream().findAny()
                : Optional.empty();
    }

    /** Closes idle logs. */
    void restIdle() {
        store.open().restIdle();
    }

    /** Verifies about this many bytes of the logs. */
    void scrub(long bytes) {
        scrubber.run(bytes);
    }

    /** Removes idle producers without an open transaction. */
    void expireProducers() {
        var open = store.open().list();
        long count = open.stream()
                .mapToLong(log -> log.manifest().transactions().byId().size())
                .sum();
        long beforeMs = count * PRODUCER_BYTES > store.options().memory().bytes(MemoryShare.TRANSACTION_STATE)
                ? Long.MAX_VALUE
                : store.time().milliseconds() - ProducerExpiry.IDLE_MIN.toMillis();
        open.forEach(log -> log.forgetProducers(beforeMs));
    }

    /**
     * Inspects the next {@value #INSPECTED} logs. Known damage is reported again, because a repair may be possible now.
     */
    void inspectSome() {
        if (!uninspected.hasNext()) {
            uninspected = logs.iterator();
        }
        for (int n = 0; n < INSPECTED && uninspected.hasNext(); n++) {
            var slot = uninspected.next();
            try {
                new LazyLog(slot).inspect();
            } catch (IOException e) {
                if (slot.damage().isPresent() && !slot.isRemoved()) {
                    store.damage().report(slot.id(), e);
                }
            }
        }
    }
}
