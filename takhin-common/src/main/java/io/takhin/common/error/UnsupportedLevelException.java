package io.takhin.common.error;

/** The log or state of a cluster continues at a feature level that this release does not support. */
public final class UnsupportedLevelException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Creates the exception with a message for users. */
    public UnsupportedLevelException(String message) {
        super(message);
    }
}
