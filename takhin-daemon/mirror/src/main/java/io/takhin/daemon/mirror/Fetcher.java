package io.takhin.daemon.mirror;

import io.takhin.common.config.HostPort;
import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MirrorStop;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.MirroredBatches;
import io.takhin.daemon.mirror.CopyTask.Step;
import io.takhin.daemon.port.log.MirrorAppends;
import io.takhin.daemon.retry.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.event.Level;

/**
 * Copies the partitions that this node leads here and one broker leads at the source, on a thread of its own.
 *
 * <p>Each round reads the end of every partition from its replicated state, fetches from there, and appends. So nothing
 * has to be handed over when a leader changes on either side, and an append whose outcome is unknown needs no care. A
 * fetch names the source's leader epoch. Only partitions that the {@link ContinuityCheck} has confirmed are fetched.
 *
 * <p>While the source has more records, the next round starts before the appends are answered, and fetches from where
 * they will end. That is safe because an append is refused unless the partition ends where it was fetched from.
 */
final class Fetcher implements ContinuityCheck.Failures {

    /** With its headers, a response of this size is still received on the heap. */
    private static final int FETCH_BYTES_MAX = 7 << 20;

    private static final int FETCH_BYTES_SHARE_MIN = 1 << 20;
    private static final int PARTITION_BYTES = 2 << 20;
    private static final long BACKOFF_MS = 250;

    /** The mirror that a fetcher works for. Thread-safe. */
    interface Worker {
        /** Whether a partition is to be fetched now. */
        boolean copies(PartitionId id);

        /** Stops a partition if its copy ends at {@code end}, or regardless of its end if {@code end} is -1. */
        void stop(PartitionId id, long end, CopyRules.Stop stop);

        /** Requests that the source's leaders are looked up again. */
        void sourceChanged();

        /** The number of brokers that this node fetches from; at least 1. */
        int fetcherCount();

        MirroredProducers producers();

        /** The rate limit; 0 for none. */
        long bytesPerSecond();

        /** Counts fetched bytes, and waits for as long as the rate limit requires. */
        void throttle(long bytes) throws InterruptedException;
    }

    /**
     * An append in flight. It does not refer to the response, which would then survive garbage collections.
     *
     * @param next the partition once the append is applied
     * @param backlog whether the source has further records
     */
    private record Pending(
            Step step,
            Step next,
            boolean backlog,
            long lastTimestampMs,
            int transactionalBatches,
            CompletableFuture<Outcome<Appended>> outcome) {}

    private final Worker worker;
    private final MirrorPorts ports;
    private final HostPort broker;
    private final SourceCluster source;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final ContinuityCheck continuity;

    /** Logs only for debugging, because the mirror's status shows the failure of each partition. */
    private final Retries<PartitionId> retries = new Retries<>(id -> "mirror partition " + id, System::nanoTime);

    /** The appends of the previous round that this fetcher has not waited for yet. */
    private Map<PartitionId, Pending> inFlight = Map.of();

    /** The memory that is reserved for the appends in flight. */
    private long inFlightBytes;

    private volatile List<CopyTask> tasks;

    /** Where the next fetch begins among the tasks, so that each is served first in turn. */
    private int turn;

    Fetcher(Worker worker, MirrorPorts ports, SourceCluster source, HostPort broker, List<CopyTask> tasks) {
        this.worker = worker;
        this.ports = ports;
        this.source = source;
        this.broker = broker;
        this.tasks = tasks;
        this.continuity = new ContinuityCheck(ports, source, broker, this);
    }

    /** Replaces the partitions, from the next round on. Thread-safe. */
    void assign(List<CopyTask> newTasks) {
        tasks = newTasks;
        retries.retainIf(newTasks.stream().map(CopyTask::id).collect(Collectors.toSet())::contains);
    }

    /** Ends {@link #run} soon. Thread-safe. */
    void close() {
        closing.countDown();
        source.abort();
    }

    void run() {
        try (source) {
            while (closing.getCount() > 0) {
                var steps = steps();
                try {
                    if (!round(steps)) {
                        var _ = closing.await(BACKOFF_MS, TimeUnit.MILLISECONDS);
                    }
                } catch (IOException | RuntimeException e) {
                    finishInFlight();
                    source.release();
                    steps.forEach(step -> fail(step, Notes.line(e)));
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            ports.memory().responses().release(inFlightBytes);
        }
    }

    private List<Step> steps() {
        long nowMs = System.currentTimeMillis();
        var steps = new ArrayList<Step>();
        var crowded = worker.producers().overLimit();
        for (var task : tasks) {
            if (crowded.contains(task.id())) {
                task.lag()
                        .failed(
                                "the source has too many transactional producers for this node's heap; waiting for"
                                        + " some to expire",
                                nowMs);
            } else if (retries.isDue(task.id()) && worker.copies(task.id())) {
                step(task, nowMs).ifPresent(steps::add);
            }
        }
        return steps;
    }

    private Optional<Step> step(CopyTask task, long nowMs) {
        var pending = inFlight.get(task.id());
        if (pending != null) {
            // A new confirmation needs the last batch, so it has to wait for the append.
            return Optional.of(new Step(task, pending.next.end(), pending.next.progress()))
                    .filter(continuity::isConfirmed);
        }
        return ports.backend()
                .replicatedState(task.id())
                .map(state -> new Step(task, state.endOffset(), task.lag().progress(state, nowMs)));
    }

    /** The size of a fetch. The fetchers share a part of the heap, since each can have two rounds in flight. */
    private int fetchBytes() {
        long pool = ports.memory().responses().bytesMax();
        long share = Math.min(pool / 4, Math.max(FETCH_BYTES_SHARE_MIN, pool / 8 / worker.fetcherCount()));
        long rate = worker.bytesPerSecond();
        return Math.clamp(
                rate == 0 ? share : Math.min(share, rate / 4), SourceCluster.FETCH_BYTES_MIN, FETCH_BYTES_MAX);
    }

    /** Returns false if there was nothing to fetch. */
    private boolean round(List<Step> steps) throws IOException, InterruptedException {
        var ready = new ArrayList<>(continuity.confirm(steps));
        if (ready.isEmpty()) {
            finishInFlight();
            return false;
        }
        var started = new HashMap<PartitionId, Pending>();
        var outOfRange = new ArrayList<Step>();
        long bytes = copy(ready, started, outOfRange);
        finishInFlight();
        inFlight = started;
        // Half of the memory stays free for responses, or fetchers could wait for each other.
        var memory = ports.memory().responses();
        if (started.values().stream().anyMatch(Pending::backlog)
                && memory.usedBytes() + bytes <= memory.bytesMax() / 2
                && memory.tryReserve(bytes)) {
            inFlightBytes = bytes;
        } else {
            finishInFlight();
        }
        source.release();
        continuity.explain(outOfRange);
        worker.throttle(bytes);
        return true;
    }

    /** Fetches, starts the appends, and returns their size. */
    private long copy(List<Step> ready, Map<PartitionId, Pending> pending, List<Step> outOfRange) throws IOException {
        turn %= ready.size();
        Collections.rotate(ready, -turn);
        int bytesMax = fetchBytes();
        long sentMs = System.currentTimeMillis();
        var fetched = source.fetch(
                broker,
                ready.stream().map(continuity::position).toList(),
                bytesMax,
                Math.min(bytesMax, PARTITION_BYTES),
                SourceCluster.FETCH_WAIT_MS);
        long bytes = 0;
        int served = 0;
        for (int n = 0; n < ready.size(); n++) {
            var step = ready.get(n);
            var data = fetched.get(step.task().name());
            var error = data == null ? Errors.UNKNOWN_SERVER_ERROR : Errors.forCode(data.errorCode());
            if (data != null && error == Errors.NONE) {
                int size = append(step, data, sentMs, pending);
                bytes += size;
                served = size > 0 ? n + 1 : served;
            } else if (error == Errors.OFFSET_OUT_OF_RANGE) {
                outOfRange.add(step);
            } else {
                fail(step, "the source refuses the fetch: " + error);
            }
        }
        // Rotates the order: the source returns a batch above the per-partition limit only for the first partition with
        // records.
        turn += served == ready.size() ? 1 : Math.max(1, served);
        return bytes;
    }

    /** Starts to append what was fetched, and returns its size. */
    private int append(
            Step step, FetchResponseData.PartitionData data, long sentMs, Map<PartitionId, Pending> pending) {
        long from = continuity.position(step).offset();
        // New records of a topic that is not compacted have gaps only if it was compacted for a while in between.
        boolean expired = step.task().tombstoneMs() == CopyTask.NOT_COMPACTED
                ? step.progress().complete()
                : System.currentTimeMillis() - step.progress().sinceMs()
                        > step.task().tombstoneMs();
        switch (CopyRules.decide(ports.batches(data), from, step.end() == 0, expired)) {
            case CopyRules.Stop stop -> stop(step, stop);
            case CopyRules.Append append -> {
                int size = append.batches().remaining();
                // Until its first batch is fetched, the start of a partition is known only if the source is empty. That
                // the source was empty is stored too, so that later records can't be deleted there unnoticed.
                boolean writes = size > 0
                        || (from == data.highWatermark()
                                && (from > step.end()
                                        || (from == 0 && !step.progress().complete())));
                var after = step.task()
                        .lag()
                        .answered(
                                step.progress(),
                                sentMs,
                                data.highWatermark(),
                                writes ? append.endOffset() : step.end());
                if (writes) {
                    var batches =
                            new MirroredBatches(step.end(), from, after.sinceMs(), after.complete(), append.batches());
                    continuity.appending(step, append.endOffset());
                    pending.put(
                            step.task().id(),
                            new Pending(
                                    step,
                                    new Step(step.task(), append.endOffset(), after),
                                    append.endOffset() < data.highWatermark(),
                                    append.lastTimestampMs(),
                                    MirroredProducers.transactionalBatches(append.batches()),
                                    new MirrorAppends(ports.records())
                                            .append(step.task().id(), batches)));
                } else if (!inFlight.containsKey(step.task().id())) {
                    retries.succeeded(step.task().id());
                    step.task().lag().copied(after, -1);
                }
                return size;
            }
        }
        return 0;
    }

    /** Waits for the appends in flight. After a timeout, all their partitions fail. */
    private void finishInFlight() {
        try {
            for (var pending : inFlight.values()) {
                finish(pending);
            }
        } catch (IOException | RuntimeException e) {
            inFlight.values().forEach(pending -> fail(pending.step, Notes.line(e)));
        }
        inFlight = Map.of();
        ports.memory().responses().release(inFlightBytes);
        inFlightBytes = 0;
    }

    private void finish(Pending pending) throws IOException {
        var step = pending.step;
        switch (MirrorPorts.await(pending.outcome, MirrorPorts.TIMEOUT)) {
            case Outcome.Done<Appended> _ -> {
                // Does not clear a failure from the round that ran while this append was in flight.
                if (retries.isDue(step.task().id())) {
                    retries.succeeded(step.task().id());
                    step.task().lag().copied(pending.next.progress(), pending.lastTimestampMs);
                }
                worker.producers().appended(step.task().id(), pending.transactionalBatches);
            }
            case Outcome.Rejected<Appended>(var rejection)
            when isPermanent(rejection.reason()) ->
                stop(
                        step,
                        new CopyRules.Stop(
                                MirrorStop.Cause.INVALID_BATCH,
                                "a batch from offset " + step.end() + " on can't be stored: " + rejection.message()));
            case Outcome.Rejected<Appended>(var rejection) -> fail(step, rejection.message());
            case Outcome.Unknown<Appended>(var message) -> fail(step, message);
        }
    }

    private static boolean isPermanent(Rejection.Reason reason) {
        return reason == Rejection.Reason.CORRUPT_BATCH
                || reason == Rejection.Reason.RECORD_TOO_LARGE
                || reason == Rejection.Reason.UNSUPPORTED_FORMAT;
    }

    @Override
    public void fail(Step step, String reason) {
        if (closing.getCount() > 0) {
            long nowMs = System.currentTimeMillis();
            continuity.forget(step);
            retries.failed(step.task().id(), new IOException(reason), Level.DEBUG, Duration.ofMillis(BACKOFF_MS));
            step.task().lag().failed(reason, nowMs);
            worker.sourceChanged();
        }
    }

    @Override
    public void stop(Step step, CopyRules.Stop stop) {
        fail(step, stop.message());
        worker.stop(step.task().id(), step.end(), stop);
    }
}
