package io.takhin.schema.format;

import java.io.Serial;

/** A comparison of two schemas exceeds a limit. */
final class TooComplexException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;
}
