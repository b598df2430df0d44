package io.takhin.common.config;

/**
 * The origin of a value.
 *
 * @param location the flag, the variable, or the file with the line; empty for defaults
 */
public record Origin(Kind kind, String location) {

    /** Kinds of origins, in increasing precedence. */
    public enum Kind {
        /** The default. */
        DEFAULT,
        /** The defaults of {@code --dev}. */
        DEV,
        /** The configuration file. */
        FILE,
        /** An environment variable. */
        ENVIRONMENT,
        /** A command-line flag. */
        FLAG
    }

    @Override
    public String toString() {
        return switch (kind) {
            case DEFAULT -> "default";
            case DEV -> "--dev";
            case FILE, ENVIRONMENT, FLAG -> location;
        };
    }
}
