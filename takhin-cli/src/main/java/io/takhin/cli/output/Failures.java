package io.takhin.cli.output;

import io.takhin.common.error.AdminError;
import io.takhin.common.error.Applied;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Handles failures of single items in a batch request. */
public final class Failures {

    private Failures() {}

    /** The message of a failure, empty without one. */
    public static String message(@Nullable AdminError error) {
        return error == null ? "" : error.message();
    }

    /** The line of output for an item that has failed, or whose outcome is unknown. */
    public static String line(String item, AdminError error) {
        return (error.applied() == Applied.UNKNOWN ? "unknown: " : "failed: ") + item + ": " + error.message();
    }

    /** Throws the first failure if all items failed. */
    public static void ofAll(List<@Nullable AdminError> errors) {
        var failed = errors.stream().filter(Objects::nonNull).toList();
        if (!failed.isEmpty() && failed.size() == errors.size()) {
            throw new TakhinException(failed.getFirst());
        }
    }

    /**
     * Throws like {@link #ofAll}, or PARTIAL if some items failed.
     *
     * @param changed whether the request has changed anything; false for requests that only read, and for dry runs
     */
    public static void ofSome(List<@Nullable AdminError> errors, String items, boolean changed) {
        ofAll(errors);
        var failed = errors.stream().filter(Objects::nonNull).toList();
        if (!failed.isEmpty()) {
            boolean unknown = failed.stream().anyMatch(error -> error.applied() == Applied.UNKNOWN);
            var message = failed.size() + " of " + items + (unknown ? " may have failed" : " failed")
                    + "; first error: " + failed.getFirst().message();
            throw new TakhinException(AdminError.of(ErrorCode.PARTIAL, message)
                    .withApplied(changed ? Applied.YES : unknown ? Applied.UNKNOWN : Applied.NO));
        }
    }

    /**
     * The error of a command that failed after some of its changes. Callers print the completed changes before they
     * throw the error.
     *
     * @param done number of changes that were made, at least 1
     * @param total number of changes that the command was to make
     * @param cause the failure of the next change
     */
    public static TakhinException afterChanges(int done, int total, TakhinException cause) {
        var message = done + " of " + total + " changes were made; then: "
                + cause.error().message();
        boolean unknown = cause.error().applied() == Applied.UNKNOWN;
        return new TakhinException(
                AdminError.of(ErrorCode.PARTIAL, message)
                        .withApplied(unknown ? Applied.UNKNOWN : Applied.YES)
                        .withHint("run the same command again"),
                cause);
    }
}
