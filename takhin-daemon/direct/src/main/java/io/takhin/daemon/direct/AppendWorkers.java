package io.takhin.daemon.direct;

import io.takhin.common.net.BytePool;
import io.takhin.common.record.BatchFormat;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.core.replica.DataCommand;
import io.takhin.daemon.core.replica.DataGroupImage;
import io.takhin.daemon.core.replica.PartitionState;
import io.takhin.daemon.core.replica.Producers;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.memory.ProducerMemory;
import io.takhin.daemon.port.log.AppendRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** The append threads. Each partition is permanently assigned to one of them. */
final class AppendWorkers {

    private static final Duration QUIESCE_MAX = Duration.ofSeconds(30);

    private final List<AppendWorker> workers = new CopyOnWriteArrayList<>();
    private final ProducerMemory memory;
    private final SnapshotWriter snapshots;
    private final BytePool queued;

    AppendWorkers(
            DirectSettings settings,
            DirectPorts ports,
            ServedPartitions partitions,
            FreeSpaceGuard space,
            FlushMode flushing) {
        this.memory = new ProducerMemory(ports.producerState(), this::images, System::nanoTime);
        this.snapshots = new SnapshotWriter(ports, this::images);
        this.queued = new BytePool("append-queue", settings.queues().appendBytesMax());
        for (int number = 0; number < settings.appendWorkers(); number++) {
            var state = new WorkerState(ports, partitions, memory, snapshots);
            workers.add(new AppendWorker(
                    number, state, settings.queues().appendsMax(), queued, space, ports.faults(), flushing));
        }
    }

    /** Sets the state of a partition before {@link #start}. */
    void restore(DirectPartition partition, PartitionState state) {
        workerOf(partition).state().restore(partition, state);
    }

    SnapshotWriter snapshots() {
        return snapshots;
    }

    ProducerMemory memory() {
        return memory;
    }

    /** The newest state of each worker. Thread-safe. */
    List<DataGroupImage> images() {
        return workers.stream().map(worker -> worker.state().image()).toList();
    }

    /** The producers that a partition remembers. Thread-safe. */
    Producers producers(DirectPartition partition) {
        return workerOf(partition).state().image().producers(partition.id());
    }

    void start() {
        workers.forEach(AppendWorker::start);
    }

    CompletableFuture<Outcome<Appended>> append(DirectPartition partition, AppendRequest request) {
        // A large request is not counted: its listener accounts for it in separate memory, and it must not fill the
        // queue for all other requests.
        int bytes = request.batches().remaining() > BatchFormat.LARGE_BYTES
                ? 0
                : request.batches().remaining();
        if (bytes > queued.bytesMax()) {
            return answered(
                    Reason.RECORD_TOO_LARGE,
                    bytes + " bytes exceed the limit for all queued appends, " + queued.bytesMax());
        }
        if (!queued.tryReserve(bytes)) {
            return answered(
                    Reason.OVERLOADED,
                    "queued appends have reached the limit of " + queued.bytesMax() + " bytes; try again");
        }
        var work = new AppendTask.Append(partition, request, bytes, new CompletableFuture<>());
        if (!workerOf(partition).offer(work)) {
            queued.release(bytes);
            return answered(Reason.OVERLOADED, "too many queued appends; try again");
        }
        return work.answer();
    }

    CompletableFuture<Outcome<Long>> trim(DirectPartition partition, long beforeOffset, boolean dryRun) {
        var work = new AppendTask.Trim(partition, beforeOffset, dryRun, new CompletableFuture<>());
        return workerOf(partition).offer(work)
                ? work.answer()
                : answered(Reason.OVERLOADED, "too many queued appends; try again");
    }

    /** Waits until all previously submitted tasks are done. */
    void quiesce() {
        runOnAll(AppendTask.Barrier::new);
    }

    /** Applies a command on every worker, and waits until all workers have applied it. */
    void apply(DataCommand command) {
        runOnAll(applied -> new AppendTask.Command(command, applied));
    }

    private void runOnAll(Function<CompletableFuture<Void>, AppendTask> task) {
        var barriers = new ArrayList<CompletableFuture<Void>>();
        try {
            for (var worker : workers) {
                var done = new CompletableFuture<Void>();
                if (!worker.put(task.apply(done), QUIESCE_MAX)) {
                    throw new IllegalStateException(
                            "timed out after " + QUIESCE_MAX + " waiting for an append thread to accept a task");
                }
                barriers.add(done);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for append threads", e);
        }
        CompletableFuture.allOf(barriers.toArray(CompletableFuture[]::new))
                .orTimeout(QUIESCE_MAX.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    /** Stops all workers after their queued tasks; false after the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean ended = true;
        for (var worker : workers) {
            ended &= worker.put(new AppendTask.Stop(), left(deadline));
        }
        for (var worker : workers) {
            ended &= worker.join(left(deadline));
        }
        return ended;
    }

    private AppendWorker workerOf(DirectPartition partition) {
        var id = partition.id();
        return workers.get(Math.floorMod(id.topicId().hashCode() + id.partition(), workers.size()));
    }

    private static Duration left(long deadlineNanos) {
        return Duration.ofNanos(Math.max(1, deadlineNanos - System.nanoTime()));
    }

    private static <T> CompletableFuture<Outcome<T>> answered(Reason reason, String message) {
        return CompletableFuture.completedFuture(Outcome.reject(reason, message));
    }
}
