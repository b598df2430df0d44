package io.takhin.common.json;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Reads the parts of JSON (RFC 8259) from a section of an array. Strings without escapes are not copied. Invalid input
 * is refused with an {@link InvalidException}. Used by one thread.
 */
public final class JsonScanner {

    /** Receives a string as a section of an array. */
    public interface Text {
        /** Sets the section. */
        void set(byte[] array, int offset, int length);
    }

    /** The input is not JSON, or not yet. */
    public static final class InvalidException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final int position;
        private final boolean cutOff;

        InvalidException(int position, String problem) {
            this(position, problem, false);
        }

        private InvalidException(int position, String problem, boolean cutOff) {
            super(problem, null, false, false);
            this.position = position;
            this.cutOff = cutOff;
        }

        @Override
        public String getMessage() {
            return String.valueOf(super.getMessage());
        }

        /** An index into the array. */
        public int position() {
            return position;
        }

        /** Whether the input ends within a value, so that more of it may be valid. */
        public boolean isCutOff() {
            return cutOff;
        }
    }

    static final int DEPTH_MAX = 64;

    private byte[] bytes = {};
    private int at;
    private int limit;

    /** Starts at a position. */
    public void reset(byte[] newBytes, int start, int newLimit) {
        bytes = newBytes;
        at = start;
        limit = newLimit;
    }

    /** The current position. */
    public int at() {
        return at;
    }

    /** Skips white space. */
    public void skipBlanks() {
        while (at < limit && (bytes[at] == ' ' || bytes[at] == '\n' || bytes[at] == '\r' || bytes[at] == '\t')) {
            at++;
        }
    }

    /** Returns the next byte that is not white space, without consuming it. */
    public byte peek() {
        skipBlanks();
        if (at == limit) {
            throw cutOff();
        }
        return bytes[at];
    }

    /** Consumes a character if it is next. */
    public boolean take(char wanted) {
        if (peek() != wanted) {
            return false;
        }
        at++;
        return true;
    }

    /** Consumes a character that must be next. */
    public void expect(char wanted) {
        if (!take(wanted)) {
            throw new InvalidException(at, "expected '" + wanted + "'");
        }
    }

    /** Consumes {@code null} if it is next. */
    public boolean takeNull() {
        if (peek() != 'n') {
            return false;
        }
        word("null");
        return true;
    }

    /** Reads an integer. */
    public long number() {
        boolean negative = take('-');
        int start = at;
        long number = 0;
        while (at < limit && bytes[at] >= '0' && bytes[at] <= '9') {
            int digit = bytes[at] - '0';
            if (number > (Long.MAX_VALUE - digit) / 10) {
                throw new InvalidException(start, "the number is too large");
            }
            number = number * 10 + digit;
            at++;
        }
        if (at == start) {
            throw new InvalidException(at, "expected a whole number");
        }
        return negative ? -number : number;
    }

    /** Reads a string, as UTF-8 without escapes. */
    public void string(Text into) {
        expect('"');
        int start = at;
        boolean escaped = false;
        while (true) {
            if (at >= limit) {
                throw cutOff();
            }
            byte b = bytes[at];
            if (b == '"') {
                break;
            }
            if (b >= 0 && b < ' ') {
                throw new InvalidException(at, "a control character in a string; write it as \\u00XX");
            }
            escaped |= b == '\\';
            at += b == '\\' ? 2 : 1;
        }
        int end = at++;
        if (!Utf8.isValid(bytes, start, end - start)) {
            throw new InvalidException(start, "a string that is not UTF-8");
        }
        if (escaped) {
            unescape(start, end, into);
        } else {
            into.set(bytes, start, end - start);
        }
    }

    /** Skips a value of any type, nested up to {@value #DEPTH_MAX} levels. */
    public void skipValue() {
        skipValue(0);
    }

    private void skipValue(int depth) {
        if (depth > DEPTH_MAX) {
            throw new InvalidException(at, "JSON nested deeper than " + DEPTH_MAX);
        }
        switch (peek()) {
            case '"' -> string((_, _, _) -> {});
            case '{' -> {
                at++;
                for (boolean more = !take('}'); more; more = !closes('}')) {
                    string((_, _, _) -> {});
                    expect(':');
                    skipValue(depth + 1);
                }
            }
            case '[' -> {
                at++;
                for (boolean more = !take(']'); more; more = !closes(']')) {
                    skipValue(depth + 1);
                }
            }
            case 't' -> word("true");
            case 'f' -> word("false");
            case 'n' -> word("null");
            default -> skipNumber();
        }
    }

    /** After a member or element: consumes the closing bracket or the comma. */
    public boolean closes(char end) {
        if (take(end)) {
            return true;
        }
        expect(',');
        return false;
    }

    /** Skips a number; true if it has neither fraction nor exponent. */
    boolean skipNumber() {
        int start = at;
        skip("-");
        if (!skip("0")) {
            digits(start);
        }
        int wholeEnd = at;
        if (skip(".")) {
            digits(start);
        }
        if (skip("eE")) {
            skip("+-");
            digits(start);
        }
        return at == wholeEnd;
    }

    private boolean skip(String oneOf) {
        boolean there = at < limit && oneOf.indexOf(bytes[at]) >= 0;
        at += there ? 1 : 0;
        return there;
    }

    private void digits(int numberStart) {
        int start = at;
        while (at < limit && bytes[at] >= '0' && bytes[at] <= '9') {
            at++;
        }
        if (at == start) {
            throw at == limit ? cutOff() : new InvalidException(numberStart, "expected a JSON value");
        }
    }

    private InvalidException cutOff() {
        return new InvalidException(limit, "unexpected end", true);
    }

    /** Consumes {@code true}, {@code false} or {@code null}. */
    void word(String word) {
        int start = at;
        for (int i = 0; i < word.length(); i++) {
            if (at == limit) {
                throw cutOff();
            }
            if (bytes[at] != word.charAt(i)) {
                throw new InvalidException(start, "expected a JSON value");
            }
            at++;
        }
    }

    private void unescape(int start, int end, Text into) {
        // No escape is shorter than its character.
        var out = ByteBuffer.allocate(end - start);
        int i = start;
        while (i < end) {
            if (bytes[i] != '\\') {
                out.put(bytes[i++]);
                continue;
            }
            byte escape = bytes[i + 1];
            if (escape != 'u') {
                out.put((byte) plain(escape, i));
                i += 2;
                continue;
            }
            int unit = unit(i, end);
            int used = 6;
            if (Character.isSurrogate((char) unit)) {
                int low = i + used < end && bytes[i + used] == '\\' ? unit(i + used, end) : 0;
                if (!Character.isSurrogatePair((char) unit, (char) low)) {
                    throw new InvalidException(i, "half a surrogate pair");
                }
                unit = Character.toCodePoint((char) unit, (char) low);
                used += 6;
            }
            out.put(Character.toString(unit).getBytes(StandardCharsets.UTF_8));
            i += used;
        }
        into.set(out.array(), 0, out.position());
    }

    private static char plain(byte escape, int position) {
        return switch (escape) {
            case 'n' -> '\n';
            case 't' -> '\t';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case '"', '\\', '/' -> (char) escape;
            default -> throw new InvalidException(position, "unknown escape in a string");
        };
    }

    /** The UTF-16 code unit of {@code \}{@code uXXXX}. */
    private int unit(int start, int end) {
        int unit = 0;
        for (int i = start + 2; i < start + 6; i++) {
            int digit = i < end && bytes[start + 1] == 'u' ? Character.digit(bytes[i], 16) : -1;
            if (digit < 0) {
                throw new InvalidException(start, "\\u takes four hex digits");
            }
            unit = unit * 16 + digit;
        }
        return unit;
    }
}
