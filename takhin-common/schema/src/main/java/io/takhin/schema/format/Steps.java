package io.takhin.schema.format;

import io.takhin.common.config.Limit;

/** The work that checking one input may take. Used by one thread. */
final class Steps {

    @Limit(
            of = "Steps to validate JSON with a schema, besides 100 for each byte",
            value = "it counts as not matching its schema")
    private static final int STEPS_MIN = 100_000;

    private static final long STEPS_PER_BYTE = 100;

    private final Allowance allowance = Allowance.current();
    private long left;

    Steps(int bytes) {
        left = STEPS_MIN + STEPS_PER_BYTE * bytes;
    }

    /** Throws an {@link IllegalArgumentException} when all steps are used. */
    void take() {
        allowance.work(1);
        if (--left < 0) {
            throw new IllegalArgumentException("it is too complex to check");
        }
    }
}
