package io.takhin.schema.format;

import io.takhin.common.config.Limit;
import io.takhin.common.json.Json;
import java.io.EOFException;
import java.io.IOException;
import java.io.Writer;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * Reads and writes the payloads of one schema: the bytes after its id. No size in a payload is trusted. Methods throw
 * an {@link IllegalArgumentException} that says where the input does not match the schema, and report to the
 * {@link Allowance}. Thread-safe.
 */
public abstract sealed class PayloadFormat permits AvroPayloads, ProtobufPayloads, JsonPayloads {

    @Limit(of = "Nesting of a key or value with a schema", value = "it counts as not matching its schema")
    static final int DEPTH_MAX = 200;

    /** Decoded text of up to this many characters is accepted regardless of the payload's size. */
    private static final int TEXT_MIN = 1_000_000;

    private static final int TEXT_PER_BYTE = 200;
    private static final int MESSAGE_CHARS_MAX = 300;

    /** Decodes the bytes from an offset on to JSON on one line, of at most about {@code charsMax} characters. */
    public final String toJson(byte[] bytes, int offset, int charsMax) {
        // Names are only in the schema, so the length of the text needs a limit of its own.
        var out = new LimitedText((int) Math.min(charsMax, Math.max(TEXT_MIN, (long) TEXT_PER_BYTE * bytes.length)));
        return guarded(() -> {
            decode(bytes, offset, out);
            return out.toString();
        });
    }

    /** Checks that the bytes from an offset on are one value of the schema. */
    public final void check(byte[] bytes, int offset) {
        var _ = guarded(() -> {
            validate(bytes, offset);
            return true;
        });
    }

    /**
     * Returns a function from JSON to payloads.
     *
     * @param message the name of a Protobuf message, null for the first one
     */
    public final UnaryOperator<byte[]> encoder(@Nullable String message) {
        var encoding = encoding(message);
        return json -> guarded(() -> encoding.of(json));
    }

    abstract void decode(byte[] bytes, int offset, LimitedText out) throws IOException;

    abstract void validate(byte[] bytes, int offset) throws IOException;

    abstract Encoding encoding(@Nullable String message);

    interface Encoding {
        byte[] of(byte[] json) throws IOException;
    }

    static void requireNoMessage(@Nullable String message) {
        if (message != null) {
            throw new IllegalArgumentException("only Protobuf has messages to choose from");
        }
    }

    static void requireDepth(int depth) {
        if (depth > DEPTH_MAX) {
            throw new IllegalArgumentException("it is nested more than " + DEPTH_MAX + " levels deep");
        }
    }

    private static <T> T guarded(Callable<T> work) {
        try {
            return work.call();
        } catch (Allowance.RefusedException e) {
            throw e;
        } catch (JacksonException e) {
            throw mismatch("invalid JSON: " + Json.problem(e), e);
        } catch (EOFException e) {
            throw mismatch("it ends too early", e);
        } catch (Exception e) {
            // The libraries report invalid data with many types of exceptions.
            throw mismatch(Objects.requireNonNullElse(e.getMessage(), e.toString()), e);
        } catch (StackOverflowError e) {
            throw mismatch("it is too complex to check", e);
        }
    }

    private static IllegalArgumentException mismatch(String problem, Throwable cause) {
        return new IllegalArgumentException(
                problem.length() > MESSAGE_CHARS_MAX ? problem.substring(0, MESSAGE_CHARS_MAX) + "..." : problem,
                cause);
    }

    /** A text that refuses to grow beyond a limit. */
    static final class LimitedText extends Writer {

        private final StringBuilder text = new StringBuilder();
        private final int charsMax;

        LimitedText(int charsMax) {
            this.charsMax = charsMax;
        }

        int charsMax() {
            return charsMax;
        }

        @Override
        public void write(char[] chars, int offset, int count) {
            if (count > charsMax - text.length()) {
                throw new IllegalArgumentException("its text is longer than " + charsMax + " characters");
            }
            text.append(chars, offset, count);
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}

        @Override
        public String toString() {
            return text.toString();
        }
    }
}
