package io.takhin.cli.record.produce;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import org.jspecify.annotations.Nullable;

/** Reads all records on its own thread, because reading a pipe can't be interrupted. */
final class Input {

    /** A step of reading. */
    @FunctionalInterface
    interface Step {
        void run() throws InterruptedException;
    }

    private final Step source;
    private final RecordAccumulator destination;
    private final Thread thread;
    private volatile boolean done;
    private volatile boolean complete;
    private volatile @Nullable Throwable failure;

    /**
     * Creates the input.
     *
     * @param source passes all records to the destination
     */
    Input(Step source, RecordAccumulator destination) {
        this.source = source;
        this.destination = destination;
        this.thread = Thread.ofPlatform().daemon().name("takhin-input").unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Whether reading has ended; all records are in the destination by then. */
    boolean isDone() {
        return done;
    }

    /** Whether the input was read to its end. */
    boolean isComplete() {
        return complete;
    }

    /** Throws the failure of the reader, if it failed. */
    void check() {
        var thrown = failure;
        if (thrown instanceof RuntimeException e) {
            throw e;
        }
        if (thrown != null) {
            throw TakhinException.of(ErrorCode.INTERNAL, "can't read the input: " + thrown, thrown);
        }
    }

    /** Stops reading; buffered input is discarded. */
    void cancel() {
        destination.stop();
        thread.interrupt();
    }

    private void run() {
        try {
            attempt(this::readAll);
            attempt(this::finishAll); // also after a failure: the records before it are sent
        } finally {
            done = true;
        }
    }

    /**
     * Runs a step and stores any failure, even an {@code OutOfMemoryError}, for the command's thread, which waits until
     * the input is done.
     */
    private void attempt(Step step) {
        try {
            step.run();
        } catch (InterruptedException e) {
            complete = false;
        } catch (Throwable e) {
            failure = failure == null ? e : failure;
        }
    }

    private void readAll() throws InterruptedException {
        source.run();
        complete = !destination.isStopped();
    }

    private void finishAll() throws InterruptedException {
        destination.lock();
        try {
            destination.finishAll();
        } finally {
            destination.unlock();
        }
    }
}
