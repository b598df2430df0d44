package io.takhin.daemon.registry.core;

/** Which changes a subject accepts. */
public enum Mode {
    /** All, and the registry chooses ids. */
    READWRITE,
    /** None. */
    READONLY,
    /** None; as the global mode, it takes precedence over the modes of subjects. */
    READONLY_OVERRIDE,
    /** Schemas come with their ids, and their compatibility is not checked. */
    IMPORT
}
