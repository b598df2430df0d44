package io.takhin.schema.format;

import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.takhin.common.config.ClientPattern;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Matcher;

/** The regular expressions of JSON schemas. */
final class JsonPatterns {

    /** The most steps that RE2 may need for one text: about a second. */
    private static final long LINEAR_STEPS_MAX = 50_000_000;

    private static final java.util.regex.Pattern ESCAPE = java.util.regex.Pattern.compile("\\\\(p\\{Letter}|.)");

    /** The escapes that mean something else in Java. */
    private static final Map<String, String> ECMA =
            Map.of("\\s", "[\\s\\p{Z}\\uFEFF]", "\\S", "[^\\s\\p{Z}\\uFEFF]", "\\p{Letter}", "\\p{L}");

    private JsonPatterns() {}

    /** Compiles a pattern for matching in linear time; empty if RE2 can't, or would need too much memory. */
    static Optional<Pattern> linear(String pattern) {
        try {
            return ClientPattern.refusal(pattern).isPresent()
                    ? Optional.empty()
                    : Optional.of(Pattern.compile(pattern));
        } catch (PatternSyntaxException e) {
            return Optional.empty();
        }
    }

    /**
     * Tests whether texts contain a match. Neither engine has all of ECMA-262: Java's has lookaround, and RE2 takes
     * over where Java's refuses the syntax, or runs out of stack or time.
     */
    static Predicate<String> test(String pattern) {
        var backtracking = backtracking(pattern);
        var linear = linear(pattern);
        return text -> {
            try {
                if (backtracking.isPresent()) {
                    return backtracking
                            .get()
                            .matcher(new Counted(text, new Steps(text.length())))
                            .find();
                }
            } catch (StackOverflowError | IllegalArgumentException e) {
                // RE2 gets its turn.
            }
            var compiled = linear.filter(each -> (long) each.programSize() * text.length() <= LINEAR_STEPS_MAX)
                    .orElseThrow(() -> new IllegalArgumentException(
                            "this program can't evaluate the pattern " + pattern + " for it"));
            Allowance.current().work((long) compiled.programSize() * text.length());
            return compiled.matcher(text).find();
        };
    }

    private static Optional<java.util.regex.Pattern> backtracking(String pattern) {
        // Repetitions of a group may loop without reading the text, where no step is counted.
        if (ClientPattern.isTooLarge(pattern) && (pattern.contains("){") || pattern.contains("}{"))) {
            return Optional.empty();
        }
        try {
            return Optional.of(java.util.regex.Pattern.compile(ESCAPE.matcher(pattern)
                    .replaceAll(
                            escape -> Matcher.quoteReplacement(ECMA.getOrDefault(escape.group(), escape.group())))));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** A text that can be read only so often. */
    private record Counted(String text, Steps steps) implements CharSequence {

        @Override
        public char charAt(int index) {
            steps.take();
            return text.charAt(index);
        }

        @Override
        public int length() {
            return text.length();
        }

        @Override
        public CharSequence subSequence(int start, int end) {
            return text.substring(start, end);
        }

        @Override
        public String toString() {
            return text;
        }
    }
}
