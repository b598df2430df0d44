package io.takhin.daemon.port;

import org.jspecify.annotations.Nullable;

/** The failure of a {@link ProbeCheck}. Its message is one line for operators. */
public final class ProbeException extends Exception {

    private static final long serialVersionUID = 1;

    private final boolean certain;

    private ProbeException(String message, boolean certain, @Nullable Throwable cause) {
        super(message, cause);
        this.certain = certain;
    }

    /** A failure that neither an election nor a busy machine explains. It is reported at once. */
    public static ProbeException certain(String message) {
        return new ProbeException(message, true, null);
    }

    /** A failure that clients can overcome by retrying. It is reported only if it persists. */
    public static ProbeException suspected(String message) {
        return new ProbeException(message, false, null);
    }

    /** As {@link #suspected(String)}, with a cause. */
    public static ProbeException suspected(String message, Throwable cause) {
        return new ProbeException(message, false, cause);
    }

    /** Whether the failure is reported at once. */
    public boolean isCertain() {
        return certain;
    }
}
