package org.apache.ratis.server.raftlog.segmented;

import java.io.IOException;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import org.jspecify.annotations.NullMarked;

/**
 * The queue of writes to a Raft group's log, executed in order, by one thread at a time. A thread that appends within
 * {@link LogWriting#inCallerThread} executes them itself unless another thread is doing so. For all other appends there
 * is a writer thread (docs/adr/0020-raft-log-files.md).
 */
@NullMarked
final class LogQueue {

    private static final long CLOSE_TIMEOUT_MS = TimeUnit.SECONDS.toMillis(3);

    private final Consumer<Task> execute;
    private final Runnable afterBatch;
    private final Runnable onClose;
    private final Thread thread;

    private final Queue<Task> tasks = new ConcurrentLinkedQueue<>();

    /**
     * Wakes the writer thread. A semaphore keeps its permits until the thread acquires them; an unpark could be
     * consumed by any other wait while it writes.
     */
    private final Semaphore wakeups = new Semaphore(0);

    private final ReentrantLock writing = new ReentrantLock();
    private volatile boolean closed;

    /** A change of the log's files. It completes with {@link #endIndex} once it is durable. */
    abstract static class Task extends CompletableFuture<Long> {

        /** Makes the change, in the writing thread. */
        abstract void execute() throws IOException;

        /** The last index that it concerns. */
        abstract long endIndex();
    }

    /**
     * Creates a queue that passes each task to {@code execute}.
     *
     * @param afterBatch runs whenever the queue has been emptied
     * @param onClose runs last
     */
    LogQueue(String name, Consumer<Task> execute, Runnable afterBatch, Runnable onClose) {
        this.execute = execute;
        this.afterBatch = afterBatch;
        this.onClose = onClose;
        this.thread = Thread.ofPlatform().daemon().name(name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    void add(Task task) {
        tasks.add(task);
        if (!LogWriting.deferTo(this)) {
            wakeups.release();
        }
    }

    /**
     * Executes the queued tasks in the caller's thread. If another thread is writing, the writer thread executes them
     * afterwards.
     */
    void write() {
        if (writing.tryLock()) {
            try {
                writeAll();
            } finally {
                writing.unlock();
            }
        } else {
            wakeups.release();
        }
    }

    /** Executes what is queued and stops the writer thread, within a timeout. */
    void close() {
        closed = true;
        wakeups.release();
        try {
            thread.join(CLOSE_TIMEOUT_MS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Body of the writer thread: executes the queued tasks whenever it is woken, and those left on close. */
    private void run() {
        while (!closed) {
            wakeups.acquireUninterruptibly();
            wakeups.drainPermits();
            exclusively(this::writeAll);
        }
        exclusively(() -> {
            writeAll();
            onClose.run();
        });
    }

    private void exclusively(Runnable task) {
        writing.lock();
        try {
            task.run();
        } finally {
            writing.unlock();
        }
    }

    private void writeAll() {
        LogWriting.during(() -> {
            for (var task = tasks.poll(); task != null; task = tasks.poll()) {
                execute.accept(task);
            }
            afterBatch.run();
        });
    }
}
