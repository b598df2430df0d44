package io.takhin.cli.command;

import io.takhin.common.error.ErrorCode;
import java.util.List;

/** Exit codes. They are public API. */
public enum ExitCode {
    OK(0, "done, or already in the desired state"),
    INTERNAL(1, "internal error; it is unknown whether anything was changed"),
    USAGE(2, "usage or configuration error; nothing was changed"),
    NOT_FOUND(3, "not found"),
    CONFLICT(4, "conflict: it exists with other settings, or another change came first"),
    REFUSED(5, "refused by a safety check, or not confirmed"),
    UNREACHABLE(6, "no endpoint reachable"),
    NO_LEADER(7, "reachable, but no leader or no quorum"),
    UNAUTHORIZED(8, "authentication or authorization failed"),
    DEADLINE(9, "timed out; the error says whether anything was changed"),
    CONDITION_FALSE(10, "the condition is false"),
    PARTIAL(11, "partial success; the output says what was done"),
    BAD_DATA(12, "malformed input or checksum mismatch; acknowledged records stay written"),
    INTERRUPTED(130, "interrupted (SIGINT), after flushing"),
    TERMINATED(143, "terminated (SIGTERM), after flushing");

    /** Codes that every command can return. */
    public static final List<ExitCode> COMMON = List.of(OK, INTERNAL, USAGE, UNREACHABLE, UNAUTHORIZED, DEADLINE);

    private final int code;
    private final String meaning;

    ExitCode(int code, String meaning) {
        this.code = code;
        this.meaning = meaning;
    }

    /** The number. */
    public int code() {
        return code;
    }

    /** Text for the help. */
    public String meaning() {
        return meaning;
    }

    public static ExitCode of(ErrorCode error) {
        return switch (error) {
            case INTERNAL, STORAGE -> INTERNAL;
            case USAGE -> USAGE;
            case NOT_FOUND -> NOT_FOUND;
            case CONFLICT -> CONFLICT;
            case REFUSED -> REFUSED;
            case UNREACHABLE -> UNREACHABLE;
            case NO_LEADER, OVERLOADED -> NO_LEADER;
            case UNAUTHENTICATED, UNAUTHORIZED -> UNAUTHORIZED;
            case DEADLINE -> DEADLINE;
            case CONDITION_FALSE -> CONDITION_FALSE;
            case PARTIAL -> PARTIAL;
            case BAD_DATA -> BAD_DATA;
        };
    }
}
