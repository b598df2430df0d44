package io.takhin.daemon.kafka.fetch;

import java.util.concurrent.atomic.AtomicReference;

/**
 * Whether a poll is reading or waiting for a notification. A notification during a read causes another read.
 *
 * <pre>
 * READING ⇄ WAITING            too few records: wait; notification: read
 * READING → AGAIN → READING    notification during a read
 * any → DONE
 * </pre>
 *
 * <p>Thread-safe.
 */
final class PollState {

    private enum State {
        READING,
        AGAIN,
        WAITING,
        DONE
    }

    private final AtomicReference<State> state = new AtomicReference<>(State.READING);

    /** Handles a notification. Returns whether the caller must start a read. */
    boolean signal() {
        var before = state.getAndUpdate(now -> switch (now) {
            case READING -> State.AGAIN;
            case WAITING -> State.READING;
            case AGAIN, DONE -> now;
        });
        return before == State.WAITING;
    }

    /**
     * Called after a read with too few records. Returns whether the caller must read again because of a notification
     * meanwhile.
     */
    boolean rest() {
        var before = state.getAndUpdate(now -> switch (now) {
            case READING -> State.WAITING;
            case AGAIN -> State.READING;
            case WAITING, DONE -> now;
        });
        return before == State.AGAIN;
    }

    void end() {
        state.set(State.DONE);
    }

    boolean ended() {
        return state.get() == State.DONE;
    }
}
