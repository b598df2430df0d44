package io.takhin.common.config;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Limits the regular expressions in requests. Compiling one copies the repeated part for each repetition: 40 characters
 * with nested repetitions can take gigabytes.
 */
public final class ClientPattern {

    /** Maximum length of an expression after all its repetitions are expanded. */
    @Limit(
            of = "Regular expression in a request, in characters with repetitions written out",
            value = "refused with INVALID_REGULAR_EXPRESSION")
    static final int CHARS_MAX = 50_000;

    private static final String TOO_LARGE =
            "the regular expression has more than " + CHARS_MAX + " characters with its repetitions written out";

    /** The length that is counted for a Unicode class such as \pL, which has hundreds of ranges. */
    private static final int UNICODE_CLASS_CHARS = 100;

    private static final Pattern REPETITION = Pattern.compile("\\{(\\d{1,9})(?:,(\\d{0,9}))?}");

    /**
     * Matches a construct that sets flags for the rest of its group. That construct matches no text, so a repetition
     * after it applies to the preceding element.
     */
    private static final Pattern FLAGS = Pattern.compile("\\(\\?[a-zA-Z-]*+\\)");

    private static final Pattern IGNORES_CASE = Pattern.compile("\\(\\?[a-zA-Z-]*i");
    private static final Pattern CODE_POINT = Pattern.compile("\\\\x\\{0*+(\\p{XDigit}{1,6})}");

    /** RE2/J 1.8 loops forever when it case-folds a character between this one and {@code UNFOLDABLE_MAX}. */
    private static final int UNFOLDABLE_MIN = 0x1C80;

    private static final int UNFOLDABLE_MAX = 0x1C88;

    private ClientPattern() {}

    /** Why an expression must not be compiled, as a message for the client; empty if it may. */
    public static Optional<String> refusal(String regex) {
        if (isTooLarge(regex)) {
            return Optional.of(TOO_LARGE);
        }
        return IGNORES_CASE.matcher(regex).find() && mayHaveUnfoldable(regex)
                ? Optional.of(
                        "a regular expression that ignores case can't have the characters U+1C80 to U+1C88, or a range"
                                + " that may include them")
                : Optional.empty();
    }

    /**
     * Whether an expression may include a character that RE2/J can't case-fold. Errs towards true, because a hyphen
     * need not be part of a range.
     */
    private static boolean mayHaveUnfoldable(String regex) {
        var escape = CODE_POINT.matcher(regex);
        int previous = 0;
        int beforeHyphen = 0;
        for (int at = 0; at < regex.length(); ) {
            boolean escaped = regex.charAt(at) == '\\'
                    && escape.region(at, regex.length()).lookingAt();
            if (!escaped
                    && regex.charAt(at) == '\\'
                    && at + 1 < regex.length()
                    && regex.charAt(at + 1) >= UNFOLDABLE_MIN) {
                at++;
            }
            int next = escaped ? Integer.parseInt(escape.group(1), 16) : regex.codePointAt(at);
            at = escaped ? escape.end() : at + Character.charCount(next);
            int from = previous == '-' ? Math.min(beforeHyphen, next) : next;
            if (from <= UNFOLDABLE_MAX && next >= UNFOLDABLE_MIN) {
                return true;
            }
            beforeHyphen = previous;
            previous = next;
        }
        return false;
    }

    /** Whether an expression may take too much memory: the length with all repetitions written out. */
    public static boolean isTooLarge(String regex) {
        var outer = new ArrayDeque<Double>();
        var repetition = REPETITION.matcher(regex);
        var flags = FLAGS.matcher(regex);
        double chars = 0;
        double repeated = 0;
        for (int at = 0; at < regex.length() && chars <= CHARS_MAX; at++) {
            char next = regex.charAt(at);
            if (next == '(' && flags.region(at, regex.length()).lookingAt()) {
                at = flags.end() - 1;
                chars++;
            } else if (next == '*' || next == '+' || next == '?') {
                chars++;
            } else if (next == '(') {
                outer.push(chars);
                chars = 0;
            } else if (next == ')' && !outer.isEmpty()) {
                // A group takes memory itself, even an empty one.
                chars++;
                repeated = chars;
                chars += outer.pop();
            } else if (next == '[') {
                int end = endOfClass(regex, at);
                boolean isUnicode =
                        regex.substring(at, end).toLowerCase(Locale.ROOT).contains("\\p");
                repeated = isUnicode ? UNICODE_CLASS_CHARS : end - at;
                chars += repeated;
                at = end;
            } else if (regex.startsWith("\\Q", at)) {
                int end = regex.indexOf("\\E", at);
                chars += (end < 0 ? regex.length() : end) - at;
                repeated = end == at + 2 ? repeated : 1;
                at = end < 0 ? regex.length() : end + 1;
            } else if (next == '{' && repetition.region(at, regex.length()).lookingAt()) {
                double times = times(repetition);
                chars += repeated * (times - 1);
                repeated *= times;
                at = repetition.end() - 1;
            } else {
                boolean escaped = next == '\\' && at + 1 < regex.length();
                at += escaped ? 1 : 0;
                repeated = escaped && Character.toLowerCase(regex.charAt(at)) == 'p' ? UNICODE_CLASS_CHARS : 1;
                chars += repeated;
            }
        }
        return chars > CHARS_MAX;
    }

    /** The index of the bracket that closes a character class. */
    private static int endOfClass(String regex, int start) {
        int at = start + (regex.startsWith("^", start + 1) ? 2 : 1);
        // A closing bracket at the beginning is part of the class.
        at += regex.startsWith("]", at) ? 1 : 0;
        while (at < regex.length() && regex.charAt(at) != ']') {
            int named = regex.startsWith("[:", at) ? regex.indexOf(":]", at) : -1;
            at = named > 0 ? named + 2 : at + (regex.charAt(at) == '\\' ? 2 : 1);
        }
        return Math.min(at, regex.length());
    }

    private static double times(Matcher repetition) {
        var most = repetition.group(2);
        return Math.max(1, Integer.parseInt(most == null || most.isEmpty() ? repetition.group(1) : most));
    }
}
