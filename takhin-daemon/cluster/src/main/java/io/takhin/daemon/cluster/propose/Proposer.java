package io.takhin.daemon.cluster.propose;

import io.takhin.common.model.PartitionId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.core.replica.AppendEntry;
import io.takhin.daemon.core.replica.AppendReply;
import io.takhin.daemon.core.replica.Appended;
import io.takhin.daemon.port.log.ReplicaLog.Validated;
import io.takhin.raft.group.RaftSettings;
import java.nio.ByteBuffer;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Packs appends into entries of a data group's log. While nothing is in flight, an append is proposed immediately on
 * the caller's thread. Otherwise appends are queued until the entry in flight is answered or there are enough for a
 * large entry, which the group's thread proposes. So entries are small under low load and large under high load (like
 * Nagle's algorithm, RFC 896). A new leader queues appends until it can propose. One thread at a time proposes; appends
 * to one partition keep their order.
 */
public final class Proposer implements AutoCloseable {

    /** Target size of an entry, unless a single append is larger: larger entries would delay the following ones. */
    public static final int ENTRY_BYTES = 1 << 20;

    /**
     * With this many bytes queued, the next entry is proposed before the last one is answered. That keeps disk, network
     * and CPU busy, with entries still large enough for a small overhead per byte.
     */
    private static final int NEXT_ENTRY_BYTES = 512 << 10;

    /** Maximum number of entries in flight. */
    private static final int IN_FLIGHT_MAX = 4;

    /**
     * Maximum size of the queue in bytes; further appends are refused as OVERLOADED. Callers that read requests from
     * the network stop reading earlier, because a refusal breaks the order of appends.
     */
    private static final int QUEUE_BYTES_MAX = 256 << 20;

    /**
     * The bytes that are counted for each queued append besides its batches, so that a queue of tiny appends is limited
     * too.
     */
    private static final int PENDING_OVERHEAD_BYTES = 200;

    private static final Duration END_TIMEOUT = Duration.ofSeconds(5);

    private final Submitter submitter;
    private final Function<List<ByteBuffer>, CompletableFuture<Outcome<byte[]>>> inParts;
    private final BooleanSupplier takingOver;
    private final Gathering gathering = new Gathering();
    private final Clock clock;
    private final LongSupplier nanoTime;
    private final Thread thread;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final ArrayDeque<Pending> queue = new ArrayDeque<>();

    /** For each partition with a large append in flight, the appends that follow it. */
    private final Map<PartitionId, List<Pending>> held = new HashMap<>();

    private int queuedBytes;

    /**
     * Whether the proposing thread waits with a timeout, and so needs no signal when an entry begins to wait for more
     * appends.
     */
    private boolean timed;

    private int inFlight;
    private boolean proposing;
    private boolean closed;

    private record Pending(PartitionId partition, Validated batches, CompletableFuture<Outcome<Appended>> answer) {
        int bytes() {
            return batches.batches().remaining() + AppendEntry.ITEM_BYTES + PENDING_OVERHEAD_BYTES;
        }

        boolean isLarge() {
            return batches.batches().remaining() > RaftSettings.APPEND_BYTES_MAX;
        }

        AppendEntry.Item item() {
            return new AppendEntry.Item(partition, batches.origin(), batches.batches());
        }
    }

    /**
     * Starts the thread of a group. {@code inParts} submits an entry that is too large for the log; only later appends
     * to the same partition wait for that. While {@code takingOver} returns true, this node is about to lead or is
     * still applying entries of earlier leaders, and nothing is proposed; {@link #leaderChanged} signals that this may
     * have ended.
     */
    public Proposer(
            String group,
            Submitter submitter,
            Function<List<ByteBuffer>, CompletableFuture<Outcome<byte[]>>> inParts,
            BooleanSupplier takingOver,
            Clock clock,
            LongSupplier nanoTime,
            ThreadFactory threads) {
        this.submitter = submitter;
        this.inParts = inParts;
        this.takingOver = takingOver;
        this.clock = clock;
        this.nanoTime = nanoTime;
        this.thread = threads.newThread(this::run);
        thread.setName("takhin-propose-" + group);
        thread.start();
    }

    /**
     * Queues validated batches, and proposes them if nothing else is in flight. The future completes on a thread of
     * Ratis.
     *
     * @param more whether other appends follow at once, see {@link Gathering}
     */
    public CompletableFuture<Outcome<Appended>> append(PartitionId partition, Validated batches, boolean more) {
        var pending = new Pending(partition, batches, new CompletableFuture<>());
        List<Pending> due;
        lock.lock();
        try {
            if (closed) {
                return done(Reason.NOT_READY, "the node is stopping");
            }
            if (queuedBytes > 0 && queuedBytes + pending.bytes() > QUEUE_BYTES_MAX) {
                return done(Reason.OVERLOADED, queuedBytes + " bytes are queued for replication; try again");
            }
            gathering.queued(queue.isEmpty(), more, nanoTime.getAsLong());
            enqueue(pending);
            due = inFlight == 0 && due() ? take() : List.of();
            signalDue();
        } finally {
            lock.unlock();
        }
        if (!due.isEmpty()) {
            propose(due);
        }
        return pending.answer;
    }

    private void enqueue(Pending pending) {
        var following = held.get(pending.partition);
        if (following == null) {
            queue.add(pending);
            queuedBytes += pending.bytes();
        } else {
            following.add(pending);
        }
    }

    private void run() {
        for (var batch = next(); !batch.isEmpty(); batch = next()) {
            propose(batch);
        }
    }

    /** Waits for appends to propose; empty when closed. */
    private List<Pending> next() {
        lock.lock();
        try {
            while (!closed) {
                // Read the remaining wait before due(), so that a wait that ends between the two calls counts as due.
                long waitNanos = gatheringNanos();
                if (due()) {
                    break;
                }
                timed = waitNanos > 0;
                try {
                    if (timed) {
                        var _ = changed.awaitNanos(waitNanos);
                    } else {
                        changed.awaitUninterruptibly();
                    }
                } catch (InterruptedException e) {
                    // Only close ends this thread.
                }
            }
            return closed ? List.of() : take();
        } finally {
            lock.unlock();
        }
    }

    private boolean due() {
        return !proposing
                && (inFlight == 0
                        ? !queue.isEmpty() && gatheringNanos() == 0
                        : queuedBytes >= NEXT_ENTRY_BYTES && inFlight < IN_FLIGHT_MAX)
                && !takingOver.getAsBoolean();
    }

    /** Continues with queued appends, which are refused if another node leads now. */
    public void leaderChanged() {
        update(() -> {});
    }

    /** Changes the state under the lock, and wakes the proposing thread if an entry is due then. */
    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            signalDue();
        } finally {
            lock.unlock();
        }
    }

    private long gatheringNanos() {
        return gathering.remainingNanos(queuedBytes, nanoTime.getAsLong());
    }

    private void signalDue() {
        // Call due() last, so that a wait that ends between the two calls is not missed.
        if ((gatheringNanos() > 0 && !timed) || due()) {
            changed.signal();
        }
    }

    /** Removes the appends for the next entry from the queue; the caller proposes them. */
    private List<Pending> take() {
        var taken = new ArrayList<Pending>();
        int bytes = 0;
        for (Pending head;
                (head = queue.peek()) != null && (taken.isEmpty() || bytes + head.bytes() <= ENTRY_BYTES); ) {
            taken.add(queue.remove());
            bytes += head.bytes();
        }
        queuedBytes -= bytes;
        gathering.proposed();
        if (taken.getFirst().isLarge()) {
            hold(taken.getFirst().partition);
        } else {
            inFlight++;
        }
        proposing = true;
        return taken;
    }

    private void hold(PartitionId partition) {
        var following = queue.stream()
                .filter(pending -> pending.partition.equals(partition))
                .collect(Collectors.toCollection(ArrayList::new));
        queue.removeIf(pending -> pending.partition.equals(partition));
        queuedBytes -= following.stream().mapToInt(Pending::bytes).sum();
        held.put(partition, following);
    }

    private void release(PartitionId partition) {
        update(() -> Objects.requireNonNullElse(held.remove(partition), List.<Pending>of())
                .forEach(this::enqueue));
    }

    private void propose(List<Pending> batch) {
        try {
            submit(batch);
        } finally {
            update(() -> proposing = false);
        }
    }

    private void submit(List<Pending> batch) {
        var first = batch.getFirst();
        long startNanos = nanoTime.getAsLong();
        var submitted = first.isLarge()
                ? inParts.apply(AppendEntry.withoutCopy(clock.millis(), first.item()))
                : submitter.submit(new AppendEntry(
                                clock.millis(),
                                batch.stream().map(Pending::item).toList())
                        .toBytes());
        var _ = submitted.whenComplete((outcome, failure) -> {
            if (first.isLarge()) {
                release(first.partition);
            } else {
                entryAnswered(batch.stream().mapToInt(Pending::bytes).sum(), nanoTime.getAsLong() - startNanos);
            }
            if (failure == null) {
                answer(batch, outcome.map(reply -> AppendReply.read(ByteBuffer.wrap(reply), batch.size())));
            } else {
                batch.forEach(pending -> pending.answer.completeExceptionally(failure));
            }
        });
    }

    private void entryAnswered(int bytes, long tookNanos) {
        update(() -> {
            inFlight--;
            if (inFlight == 0) {
                gathering.answered(bytes, tookNanos, queuedBytes, nanoTime.getAsLong());
            }
        });
    }

    private static void answer(List<Pending> batch, Outcome<List<Outcome<Appended>>> outcome) {
        for (int i = 0; i < batch.size(); i++) {
            int number = i;
            var pending = batch.get(i);
            pending.answer.complete(outcome.flatMap(
                    each -> each.get(number).map(done -> withTime(done, pending.batches.appendTimeMs()))));
        }
    }

    private static Appended withTime(Appended done, long appendTimeMs) {
        return new Appended(
                done.baseOffset(), done.endOffsetExclusive(), appendTimeMs, done.startOffset(), done.duplicate());
    }

    /** Refuses the queued appends; Ratis answers the appends in flight. Idempotent. */
    @Override
    public void close() {
        List<Pending> refused;
        lock.lock();
        try {
            closed = true;
            refused = Stream.concat(queue.stream(), held.values().stream().flatMap(List::stream))
                    .toList();
            queue.clear();
            held.clear();
            queuedBytes = 0;
            changed.signalAll();
        } finally {
            lock.unlock();
        }
        refused.forEach(pending -> pending.answer.complete(Outcome.reject(Reason.NOT_READY, "the node is stopping")));
        try {
            thread.join(END_TIMEOUT);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private static CompletableFuture<Outcome<Appended>> done(Reason reason, String message) {
        return CompletableFuture.completedFuture(Outcome.reject(reason, message));
    }
}
