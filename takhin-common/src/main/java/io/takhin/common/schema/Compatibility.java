package io.takhin.common.schema;

/** A compatibility level: what a new version must have in common with earlier versions of its subject. */
public enum Compatibility {
    /** Nothing. */
    NONE,
    /** It reads the data of the latest version. */
    BACKWARD,
    /** It reads the data of all versions. */
    BACKWARD_TRANSITIVE,
    /** The latest version reads its data. */
    FORWARD,
    /** All versions read its data. */
    FORWARD_TRANSITIVE,
    /** Both directions, with the latest version. */
    FULL,
    /** Both directions, with all versions. */
    FULL_TRANSITIVE;

    /** Whether a new version must read earlier data. */
    public boolean isBackward() {
        return this != NONE && this != FORWARD && this != FORWARD_TRANSITIVE;
    }

    /** Whether earlier versions must read its data. */
    public boolean isForward() {
        return this != NONE && this != BACKWARD && this != BACKWARD_TRANSITIVE;
    }

    /** Whether that applies to all earlier versions, not only to the latest. */
    public boolean isTransitive() {
        return this == BACKWARD_TRANSITIVE || this == FORWARD_TRANSITIVE || this == FULL_TRANSITIVE;
    }
}
