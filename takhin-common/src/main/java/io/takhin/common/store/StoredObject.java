package io.takhin.common.store;

/** An object in a list. */
public record StoredObject(String key, long bytes) {}
