package io.takhin.daemon.admin.search;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.takhin.common.config.ClientPattern;
import io.takhin.common.config.Limit;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * Matches bytes that, read as UTF-8, contain a match of a regular expression. RE2 needs time in proportion to the size
 * of the expression times that of the text, which can still be hours, so the time is checked while it reads.
 */
final class Regex implements Condition {

    @Limit(of = "Key or value that a regular expression searches", value = "its batch is named as unreadable")
    private static final int BYTES_MAX = 4 << 20;

    private static final int CHARACTERS_PER_CHECK = 2048;

    /** A quotation, an escape or a class, in which a bar is a character; or a bar between alternatives. */
    private static final Pattern BAR_OR_QUOTED = Pattern.compile(
            "\\\\Q.*?(?:\\\\E|\\z)|\\\\.|\\[\\^?]?(?:\\[:\\^?[a-z]+:]|\\\\.|[^]])*]|\\|", Pattern.DOTALL);

    private final Pattern pattern;
    private final Condition required;
    private final Runnable checkTime;

    /**
     * Compiles an expression; throws USAGE.
     *
     * @param checkTime throws when the time is over
     */
    Regex(String text, Runnable checkTime) {
        var refusal = ClientPattern.refusal(text);
        if (refusal.isPresent()) {
            throw TakhinException.of(ErrorCode.USAGE, "invalid regular expression: " + refusal.get());
        }
        try {
            // Compiles the original first, so that errors refer to the expression as the user wrote it.
            var _ = Pattern.compile(text);
            pattern = Pattern.compile(withSeparateAlternatives(text));
        } catch (PatternSyntaxException e) {
            throw TakhinException.of(
                            ErrorCode.USAGE, "invalid regular expression \"" + text + "\": " + e.getDescription(), e)
                    .withHint("the syntax is that of RE2, without backreferences and lookaround");
        }
        this.required = RequiredText.of(text);
        this.checkTime = checkTime;
    }

    /**
     * Starts each further alternative with an empty group. RE2/J 1.8 merges alternatives that start with the same
     * letter even if only one of them ignores its case, so that {@code E\d|[Ee]rror} would miss "error".
     */
    private static String withSeparateAlternatives(String text) {
        var separate = new StringBuilder();
        int copied = 0;
        for (var token = BAR_OR_QUOTED.matcher(text); token.find(); ) {
            if (token.group().equals("|")) {
                separate.append(text, copied, token.end()).append("(?:)");
                copied = token.end();
            }
        }
        return separate.append(text, copied, text.length()).toString();
    }

    @Override
    public Condition required() {
        return required;
    }

    @Override
    public boolean holds(ByteBuffer bytes) {
        if (!required.holds(bytes)) {
            return false;
        }
        if (bytes.remaining() > BYTES_MAX) {
            throw TakhinException.of(
                    ErrorCode.BAD_DATA,
                    "it has a key or value above " + (BYTES_MAX >> 20) + " MiB, too large for a regular expression");
        }
        var copy = new byte[bytes.remaining()];
        bytes.get(bytes.position(), copy);
        var text = new String(copy, StandardCharsets.UTF_8);
        checkTime.run();
        try {
            // RE2/J searches for a literal prefix with vector instructions only if the input is a String.
            return pattern.matcher(text.length() <= CHARACTERS_PER_CHECK ? text : new Timed(text))
                    .find();
        } catch (StackOverflowError e) {
            // The library follows optional parts of an expression by recursion.
            throw TakhinException.of(ErrorCode.USAGE, "the regular expression has too many optional parts", e);
        }
    }

    private final class Timed implements CharSequence {

        private final String text;

        Timed(String text) {
            this.text = text;
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public char charAt(int index) {
            if (index % CHARACTERS_PER_CHECK == 0) {
                checkTime.run();
            }
            return text.charAt(index);
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.subSequence(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
