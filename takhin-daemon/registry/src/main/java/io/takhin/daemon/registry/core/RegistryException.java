package io.takhin.daemon.registry.core;

import java.io.Serial;

/** A refused or failed request. It has changed nothing, unless the code is {@link Code#OUTCOME_UNKNOWN}. */
public final class RegistryException extends RuntimeException {

    @Serial
    private static final long serialVersionUID = 1L;

    /** The error codes of Confluent's API. The first three digits are the HTTP status. */
    public enum Code {
        BAD_REQUEST(400),
        UNAUTHENTICATED(401),
        FORBIDDEN(40301),
        UNKNOWN_PATH(404),
        SUBJECT_NOT_FOUND(40401),
        VERSION_NOT_FOUND(40402),
        SCHEMA_NOT_FOUND(40403),
        SUBJECT_SOFT_DELETED(40404),
        SUBJECT_NOT_SOFT_DELETED(40405),
        VERSION_SOFT_DELETED(40406),
        VERSION_NOT_SOFT_DELETED(40407),
        CONFIG_NOT_FOUND(40408),
        MODE_NOT_FOUND(40409),
        METHOD_NOT_ALLOWED(405),
        INCOMPATIBLE(409),
        UNSUPPORTED(422),
        INVALID_SCHEMA(42201),
        INVALID_VERSION(42202),
        INVALID_LEVEL(42203),
        INVALID_MODE(42204),
        NOT_PERMITTED(42205),
        REFERENCED(42206),
        INVALID_SUBJECT(42208),
        STORE_FAILED(50001),
        OUTCOME_UNKNOWN(50002),
        UNAVAILABLE(503);

        private final int number;

        Code(int number) {
            this.number = number;
        }

        /** The value of {@code error_code}. */
        public int number() {
            return number;
        }

        /** The HTTP status. */
        public int status() {
            return number < 1000 ? number : number / 100;
        }

        /** An exception with this code. */
        public RegistryException because(String message) {
            return new RegistryException(this, message);
        }
    }

    private final Code code;

    private RegistryException(Code code, String message) {
        super(message, null, false, false);
        this.code = code;
    }

    /** The kind of error. */
    public Code code() {
        return code;
    }
}
