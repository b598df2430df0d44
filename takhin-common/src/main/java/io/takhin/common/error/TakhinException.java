package io.takhin.common.error;

import org.jspecify.annotations.Nullable;

/** Carries an {@link AdminError} to the admin server or the error handler of the command line. */
public final class TakhinException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final transient AdminError error;

    /** A failure without a cause. */
    public TakhinException(AdminError error) {
        this(error, null);
    }

    /** A failure with a cause, whose stack trace {@code -v} prints. */
    public TakhinException(AdminError error, @Nullable Throwable cause) {
        super(error.message(), cause);
        this.error = error;
    }

    /** Shorthand for a failure that changed nothing. */
    public static TakhinException of(ErrorCode code, String message) {
        return new TakhinException(AdminError.of(code, message));
    }

    /** Shorthand for a failure that changed nothing, with a cause. */
    public static TakhinException of(ErrorCode code, String message, @Nullable Throwable cause) {
        return new TakhinException(AdminError.of(code, message), cause);
    }

    /** The error of a request whose deadline has passed, and that can be repeated. */
    public static TakhinException timedOut(String message, Applied applied, String hint) {
        return new TakhinException(new AdminError(ErrorCode.DEADLINE, message, true, applied, hint));
    }

    /** A copy with the next step to try. */
    public TakhinException withHint(String hint) {
        return new TakhinException(error.withHint(hint), getCause());
    }

    public AdminError error() {
        return error;
    }
}
