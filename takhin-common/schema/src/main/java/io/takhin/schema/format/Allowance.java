package io.takhin.schema.format;

/**
 * The memory and the time that a thread may use for the keys and values of a client. The formats report to it while
 * they run, and before they allocate. Its methods may wait, and throw a {@link RefusedException} to stop the work.
 */
public interface Allowance {

    /** The allowance of the current thread. A node binds it; a command has none. */
    ScopedValue<Allowance> CURRENT = ScopedValue.newInstance();

    /** No limits. */
    Allowance UNLIMITED = new Allowance() {
        @Override
        public void holdBatch(long bytes) {}

        @Override
        public void hold(long bytes) {}

        @Override
        public void work(long steps) {}
    };

    /** The work must stop. It says nothing about whether the input matches its schema. */
    final class RefusedException extends RuntimeException {

        private final boolean busy;

        /** {@code busy} is whether the cause is the work of others, so that another attempt may succeed. */
        public RefusedException(String message, boolean busy) {
            super(message);
            this.busy = busy;
        }

        public boolean isBusy() {
            return busy;
        }
    }

    /** The bound allowance, or else {@link #UNLIMITED}. */
    static Allowance current() {
        return CURRENT.orElse(UNLIMITED);
    }

    /** The batch that contains the keys and values needs this much memory from now on. */
    void holdBatch(long bytes);

    /** The current key or value needs this much memory in total, besides its batch. */
    void hold(long bytes);

    /** Counts steps of about the time that it takes to compare two characters. */
    void work(long steps);
}
