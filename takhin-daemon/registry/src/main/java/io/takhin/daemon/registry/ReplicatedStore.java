package io.takhin.daemon.registry;

import io.takhin.common.config.Limit;
import io.takhin.daemon.registry.api.RegistryStore;
import io.takhin.daemon.registry.core.Change;
import io.takhin.daemon.registry.core.Decision;
import io.takhin.daemon.registry.core.ParsedSchemas;
import io.takhin.daemon.registry.core.RegistryException;
import io.takhin.daemon.registry.core.RegistryException.Code;
import io.takhin.daemon.registry.core.RegistryImage;
import io.takhin.daemon.registry.core.SchemaRecord;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The registry's state on one node. Any node can change it: the node reads the log to its end, decides, and appends on
 * the condition that the log still ends there. If another node was first, it decides again.
 */
final class ReplicatedStore implements RegistryStore {

    private static final Logger LOG = LoggerFactory.getLogger(ReplicatedStore.class);

    /** Shorter than the timeouts of Confluent's clients, so that they get a status which they retry. */
    @Limit(
            of = "Time of a request to the schema registry, in seconds",
            value = "HTTP status 503, or 500 if its outcome is unknown")
    private static final int TIMEOUT_S = 15;

    /** The state after all records before an end. */
    private record Snapshot(SchemaLog.End end, RegistryImage image) {}

    /** An append whose records may be in the log. */
    private record Attempt<T>(SchemaLog.End end, List<SchemaRecord> records, Decision<T> decision) {}

    private final SchemaLog log;
    private final SchemaWorker worker;
    private final long heapBytesMax;

    /** Lets one change of this node run at a time, because concurrent ones would only outdate each other. */
    private final Lock changing = new ReentrantLock(true);

    /** Guards writes of {@link #snapshot}. */
    private final Lock reading = new ReentrantLock();

    private volatile @Nullable Snapshot snapshot;

    /** The snapshot's end, unless the snapshot has only a part of the log. */
    private volatile SchemaLog.@Nullable End complete;

    /**
     * Creates a store that has not read the log yet.
     *
     * @param heapBytesMax the size of the state from which on it can't grow; a log with twice as much is not read
     */
    ReplicatedStore(SchemaLog log, SchemaWorker worker, long heapBytesMax) {
        this.log = log;
        this.worker = worker;
        this.heapBytesMax = heapBytesMax;
    }

    static long deadline() {
        return System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_S);
    }

    /** The end up to which the log was last read completely. */
    Optional<SchemaLog.End> end() {
        return Optional.ofNullable(complete);
    }

    @Override
    public Optional<RegistryImage> recent() {
        var known = snapshot;
        return known != null && known.end.equals(complete) && !log.hasMoved(known.end)
                ? Optional.of(known.image)
                : Optional.empty();
    }

    @Override
    public RegistryImage current() {
        return catchUp(deadline()).image;
    }

    @Override
    public <T> T parsing(Function<ParsedSchemas, T> work) {
        return worker.run(work, deadline());
    }

    private Snapshot catchUp(long deadline) {
        var end = log.end(deadline);
        lock(reading, deadline);
        try {
            var known = snapshot;
            if (known == null || !known.end.history().equals(end.history())) {
                known = new Snapshot(new SchemaLog.End(end.history(), 0), RegistryImage.EMPTY);
            }
            while (known.end.offset() < end.offset()) {
                if (known.image.heapBytes() > 2 * heapBytesMax) {
                    throw Code.STORE_FAILED.because(tooLarge());
                }
                var page = log.read(known.end.offset(), deadline);
                known = new Snapshot(new SchemaLog.End(end.history(), page.next()), known.image.with(changes(page)));
                // A later request continues here if this one times out.
                snapshot = known;
            }
            snapshot = known;
            complete = known.end;
            return known;
        } finally {
            reading.unlock();
        }
    }

    private static List<Change> changes(SchemaLog.Page page) {
        var changes = new ArrayList<Change>();
        int skipped = 0;
        for (var entry : page.entries()) {
            try {
                entry.record().change(entry.offset()).ifPresent(changes::add);
            } catch (RegistryException e) {
                if (skipped++ == 0) {
                    LOG.atWarn()
                            .addKeyValue("offset", entry.offset())
                            .addKeyValue("reason", e.getMessage())
                            .log("Skipping malformed records of _schemas");
                }
            }
        }
        return changes;
    }

    @Override
    public <T> Decision<T> change(Decider<T> decider, boolean dryRun) {
        long deadline = deadline();
        lock(changing, deadline);
        // Every attempt whose offset is still free may yet be appended, so all of them are kept.
        var open = new ArrayList<Attempt<T>>();
        try {
            while (true) {
                var known = catchUp(deadline);
                var appended = settle(open, known.end, deadline);
                if (appended.isPresent()) {
                    return appended.get();
                }
                var decision = decider.decide(known.image, known.end.history());
                if (decision.changes().isEmpty()) {
                    return decision;
                }
                requireRoom(known.image, decision.changes());
                log.requireWritable();
                if (dryRun) {
                    return decision;
                }
                if (deadline - System.nanoTime() < 0) {
                    throw Code.UNAVAILABLE.because("Timed out waiting for the changes of other nodes; try again.");
                }
                var records = decision.changes().stream().map(SchemaRecord::of).toList();
                var result = log.append(known.end, records, deadline);
                if (result == SchemaLog.Result.APPENDED) {
                    advance(known, decision.changes());
                    return decision;
                }
                if (result != SchemaLog.Result.NOT_SENT) {
                    open.add(new Attempt<>(known.end, records, decision));
                }
            }
        } catch (RegistryException e) {
            throw open.isEmpty()
                    ? e
                    : Code.OUTCOME_UNKNOWN.because("The change may or may not have been made. " + e.getMessage());
        } finally {
            changing.unlock();
        }
    }

    /**
     * Removes the attempts that can no longer succeed, and returns the decision of one whose records are in the log.
     */
    private <T> Optional<Decision<T>> settle(List<Attempt<T>> open, SchemaLog.End end, long deadline) {
        open.removeIf(attempt -> !attempt.end.history().equals(end.history()));
        for (var attempt : open) {
            if (attempt.end.offset() < end.offset()) {
                var found = log.read(attempt.end.offset(), deadline).entries().stream()
                        .limit(attempt.records.size())
                        .map(SchemaLog.Entry::record)
                        .toList();
                if (found.equals(attempt.records)) {
                    return Optional.of(attempt.decision);
                }
            }
        }
        open.removeIf(attempt -> attempt.end.offset() < end.offset());
        return Optional.empty();
    }

    /** Applies a change of this node at once, so that {@link #recent} has it. */
    private void advance(Snapshot before, List<Change> changes) {
        reading.lock();
        try {
            if (before.end.equals(complete)) {
                var end = new SchemaLog.End(before.end.history(), before.end.offset() + changes.size());
                snapshot = new Snapshot(end, before.image.with(changes));
                complete = end;
            }
        } finally {
            reading.unlock();
        }
    }

    private void requireRoom(RegistryImage image, List<Change> changes) {
        long bytes = image.with(changes).heapBytes();
        if (bytes > heapBytesMax && bytes > image.heapBytes()) {
            throw Code.NOT_PERMITTED.because(tooLarge());
        }
    }

    private String tooLarge() {
        return "The schemas need more than " + (heapBytesMax >> 20)
                + " MiB, a twentieth of the node's heap; delete some permanently, or give all nodes a larger heap.";
    }

    private static void lock(Lock lock, long deadline) {
        try {
            if (!lock.tryLock(deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
                throw Code.UNAVAILABLE.because("Timed out waiting for earlier requests; try again.");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw Code.UNAVAILABLE.because("The node is stopping.");
        }
    }
}
