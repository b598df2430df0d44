package io.takhin.daemon.direct;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.Decision;
import io.takhin.daemon.core.metadata.MetadataCommand;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.core.metadata.MetadataMachine;
import io.takhin.daemon.file.FreeSpaceGuard;
import io.takhin.daemon.port.FaultHandler;
import io.takhin.daemon.port.PartitionCapacity;
import io.takhin.daemon.port.log.TopicConfigRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The only thread that changes the metadata. It takes all queued changes and decides each against the image that
 * results from the previous ones. {@link GroupCommit} makes them durable together and applies them. Every answer waits
 * for that, even a rejection, because it may depend on an earlier change of the same batch.
 */
final class MetadataWorker {

    private static final int GROUP_MAX = 128;

    private final BlockingQueue<Optional<PendingChange<?>>> queue;
    private final GroupCommit commit;
    private final FreeSpaceGuard space;
    private final TopicConfigRules rules;
    private final Function<MetadataImage, Optional<Rejection>> capacity;
    private final FaultHandler faults;
    private final Thread thread;
    private volatile boolean ended;

    MetadataWorker(
            int queueMax,
            GroupCommit commit,
            FreeSpaceGuard space,
            TopicConfigRules rules,
            Function<MetadataImage, Optional<Rejection>> capacity,
            FaultHandler faults) {
        this.queue = new ArrayBlockingQueue<>(queueMax);
        this.commit = commit;
        this.space = space;
        this.rules = rules;
        this.capacity = capacity;
        this.faults = faults;
        this.thread = Thread.ofPlatform().name("takhin-metadata-0").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /**
     * Queues a change; false if the queue is full. After the worker has stopped, changes are rejected with NOT_READY.
     */
    boolean offer(PendingChange<?> change) {
        boolean taken = queue.offer(Optional.of(change));
        if (taken && ended) {
            rejectQueued();
        }
        return taken;
    }

    /** Stops the thread after the queued changes; false after the timeout. */
    boolean stop(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        boolean queuedStop = queue.offer(Optional.empty(), timeout.toMillis(), TimeUnit.MILLISECONDS);
        return queuedStop && thread.join(Duration.ofNanos(Math.max(1, deadline - System.nanoTime())));
    }

    private void run() {
        var group = new ArrayList<PendingChange<?>>();
        try {
            boolean stop = false;
            while (!stop) {
                var taken = new ArrayList<Optional<PendingChange<?>>>();
                taken.add(queue.take());
                queue.drainTo(taken, GROUP_MAX - 1);
                stop = taken.stream().anyMatch(Optional::isEmpty);
                group.clear();
                taken.forEach(change -> change.ifPresent(group::add));
                commit.commit(decide(group));
            }
            commit.snapshot();
        } catch (Throwable t) {
            faults.fatal("thread " + thread.getName() + " ended", t);
            group.forEach(change -> change.answer.completeExceptionally(t));
        } finally {
            ended = true;
            rejectQueued();
        }
    }

    private List<DecidedChange<?>> decide(List<PendingChange<?>> group) {
        var decided = new ArrayList<DecidedChange<?>>();
        var image = commit.image();
        for (var pending : group) {
            if (pending.take()) {
                var next = decide(image, pending);
                decided.add(next);
                image = next.after();
            }
        }
        return decided;
    }

    private <T> DecidedChange<T> decide(MetadataImage image, PendingChange<T> pending) {
        var noSpace = pending.change.grows() ? space.refusal() : Optional.<Rejection>empty();
        Outcome<MetadataCommand> command = noSpace.isPresent()
                ? new Outcome.Rejected<>(noSpace.get())
                : pending.change.command().apply(image, rules);
        return switch (command) {
            case Outcome.Done<MetadataCommand>(var converted) -> decide(image, pending, converted);
            case Outcome.Rejected<MetadataCommand>(var rejection) -> rejected(image, pending, rejection);
            case Outcome.Unknown<MetadataCommand>(var message) -> throw new IllegalStateException(message);
        };
    }

    private static boolean addsConfigs(MetadataImage image, MetadataCommand command) {
        return command instanceof MetadataCommand.AlterConfigs(var id, var set, var _)
                && image.topic(id)
                        .filter(topic -> PartitionCapacity.partitionsForChange(topic.configs(), set) > 0)
                        .isPresent();
    }

    private <T> DecidedChange<T> decide(MetadataImage image, PendingChange<T> pending, MetadataCommand command) {
        return switch (MetadataMachine.decide(image, command)) {
            case Decision.Rejected(var rejection) -> rejected(image, pending, rejection);
            case Decision.Accepted(var events) -> {
                var after = image.with(events);
                Outcome<T> answer = Outcome.done(pending.change.result().apply(image, after));
                var capacityProblem = pending.change.grows() || addsConfigs(image, command)
                        ? capacity.apply(after)
                        : Optional.<Rejection>empty();
                if (capacityProblem.isPresent()) {
                    yield rejected(image, pending, capacityProblem.get());
                }
                if (pending.dryRun || events.isEmpty()) {
                    yield new DecidedChange<>(pending, Optional.empty(), List.of(), image, answer);
                }
                var problem = commit.failure();
                yield problem.isPresent()
                        ? rejected(image, pending, problem.get())
                        : new DecidedChange<>(pending, Optional.of(command), events, after, answer);
            }
        };
    }

    private static <T> DecidedChange<T> rejected(MetadataImage image, PendingChange<T> pending, Rejection rejection) {
        return new DecidedChange<>(pending, Optional.empty(), List.of(), image, new Outcome.Rejected<>(rejection));
    }

    private void rejectQueued() {
        var rest = new ArrayList<Optional<PendingChange<?>>>();
        queue.drainTo(rest);
        rest.stream()
                .flatMap(Optional::stream)
                .forEach(change -> change.reject(
                        new Rejection(Rejection.Reason.NOT_READY, "the node is stopping; nothing was changed")));
    }
}
