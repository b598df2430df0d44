package io.takhin.common.json;

/** A value with a string form in JSON: {@code toString()} writes it, a static {@code parse(String)} reads it. */
public interface TextForm {}
