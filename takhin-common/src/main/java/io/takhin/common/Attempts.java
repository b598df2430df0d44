package io.takhin.common;

/**
 * Receives the result of each attempt of a background task that is repeated until it succeeds. Libraries of the daemon
 * report to it instead of logging, and the daemon supplies the implementation. Thread-safe; no method blocks.
 */
public interface Attempts {

    /** Ignores all results, and never delays an attempt. */
    Attempts UNTRACKED = new Attempts() {
        @Override
        public boolean isDue() {
            return true;
        }

        @Override
        public void failed(Throwable cause) {
            // Nothing is recorded.
        }

        @Override
        public void succeeded() {
            // Nothing is recorded.
        }
    };

    /** Whether the backoff after the last failure has ended; true if the last attempt did not fail. */
    boolean isDue();

    /** Records a failed attempt. */
    void failed(Throwable cause);

    /** Records a successful attempt, which ends the backoff. */
    void succeeded();
}
