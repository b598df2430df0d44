package io.takhin.common.error;

/**
 * An entry or a file needs a newer release than this one. It is intact, so it must not be skipped, repaired or
 * replaced.
 */
public final class UnsupportedLevelException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /** Creates the exception with a message for users. */
    public UnsupportedLevelException(String message) {
        super(message);
    }

    /** Reports an entry or file that does not name its level, with the part of it that this release does not know. */
    public static UnsupportedLevelException of(Object what, String unknown) {
        return new UnsupportedLevelException(what + " was written by a newer release (" + unknown + ")");
    }
}
