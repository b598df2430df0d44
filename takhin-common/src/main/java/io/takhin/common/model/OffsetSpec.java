package io.takhin.common.model;

import io.takhin.common.json.TextForm;
import java.time.Instant;
import java.time.format.DateTimeParseException;

/**
 * A position in a partition as users write it: {@code start}, {@code end}, {@code N} (an offset), {@code -N} (N before
 * the end), {@code @timestamp} (the first record at or after a time: milliseconds since the epoch, or ISO 8601 with a
 * zone).
 *
 * @param value the offset, the distance from the end, or the time in ms since the epoch; 0 for start and end
 */
public record OffsetSpec(Kind kind, long value) implements TextForm {

    /** The forms. */
    public enum Kind {
        /** The first record. */
        START,
        /** After the last record. */
        END,
        /** An offset. */
        OFFSET,
        /** A number of offsets before the end. */
        BEFORE_END,
        /** The first record at or after a time. */
        TIME
    }

    /** The first record. */
    public static final OffsetSpec START = new OffsetSpec(Kind.START, 0);

    /** After the last record. */
    public static final OffsetSpec END = new OffsetSpec(Kind.END, 0);

    /**
     * Parses the text form.
     *
     * @throws IllegalArgumentException listing the valid forms
     */
    public static OffsetSpec parse(String text) {
        try {
            if (text.equals("start")) {
                return START;
            }
            if (text.equals("end")) {
                return END;
            }
            if (text.startsWith("@")) {
                return new OffsetSpec(Kind.TIME, time(text.substring(1)));
            }
            if (text.startsWith("-")) {
                return new OffsetSpec(Kind.BEFORE_END, number(text.substring(1)));
            }
            return new OffsetSpec(Kind.OFFSET, number(text));
        } catch (NumberFormatException | DateTimeParseException e) {
            throw new IllegalArgumentException(
                    "invalid offset \"" + text
                            + "\": expected start, end, N, -N or @TIME (ms since the epoch, or"
                            + " 2026-01-31T12:00:00Z)",
                    e);
        }
    }

    private static long time(String text) {
        return text.indexOf('-') > 0 ? Instant.parse(text).toEpochMilli() : number(text);
    }

    /**
     * Parses a number without a sign. {@code Long.parseLong} would accept one, but users mean a relative position by
     * it.
     */
    private static long number(String text) {
        if (text.startsWith("+") || text.startsWith("-")) {
            throw new NumberFormatException("unexpected sign: " + text);
        }
        return Long.parseLong(text);
    }

    @Override
    public String toString() {
        return switch (kind) {
            case START -> "start";
            case END -> "end";
            case OFFSET -> Long.toString(value);
            case BEFORE_END -> "-" + value;
            case TIME -> "@" + value;
        };
    }
}
