package io.takhin.schema.format;

import java.io.Serial;

/** A schema is malformed or exceeds a limit. The message is meant for its author. */
public final class InvalidSchemaException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    /** Takes the reason. */
    public InvalidSchemaException(String message) {
        super(message);
    }

    InvalidSchemaException(String message, Throwable cause) {
        super(message, cause);
    }
}
