package io.takhin.common.config;

import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.nodes.Tag;

/**
 * The types of scalars without quotes, by the rules of YAML 1.1 (https://yaml.org/type/), which users' files follow:
 * {@code off}, {@code ~} and {@code 1_000} are not text. Jackson knows only the rules of YAML 1.2. Pure.
 */
public final class YamlTypes {

    private static final Set<String> TRUE = Set.of("true", "yes", "on");
    private static final Set<String> FALSE = Set.of("false", "no", "off");

    /** Longer scalars are text, which bounds the stack that the patterns need. */
    private static final int NUMBER_CHARS_MAX = 1024;

    private static final String NUMBER_STARTS = "-+.0123456789";

    private YamlTypes() {}

    /** A holder, because most files have no number. */
    private static final class Numbers {
        private static final String DIGITS = "[0-9][0-9_]*";
        private static final String EXPONENT = "[eE][-+]?[0-9]+";
        private static final String BASE_60 = "(:[0-5]?[0-9])+";

        private static final Pattern WHOLE = Pattern.compile("[-+]?(0|0b_*[01][01_]*|0_*[0-7][0-7_]*"
                + "|0x_*\\p{XDigit}[\\p{XDigit}_]*|[1-9][0-9_]*(" + BASE_60 + ")?)");

        private static final Pattern REAL = Pattern.compile("[-+]?((" + DIGITS + "\\.[0-9_]*|\\.[0-9_]+)(" + EXPONENT
                + ")?|" + DIGITS + "(" + EXPONENT + "|" + BASE_60 + "\\.[0-9_]*)|\\.(inf|Inf|INF))|\\.(nan|NaN|NAN)");
    }

    /** The type of a scalar without quotes and without a tag. Dates and times are text. */
    public static Tag of(String scalar) {
        if (scalar.isEmpty() || scalar.equals("~")) {
            return Tag.NULL;
        }
        if (scalar.length() > NUMBER_CHARS_MAX) {
            return Tag.STR;
        }
        if (NUMBER_STARTS.indexOf(scalar.charAt(0)) >= 0) {
            if (Numbers.WHOLE.matcher(scalar).matches()) {
                return Tag.INT;
            }
            return Numbers.REAL.matcher(scalar).matches() ? Tag.FLOAT : Tag.STR;
        }
        var word = scalar.toLowerCase(Locale.ROOT);
        // A keyword is in lower case, capitalized or in upper case.
        if (!scalar.regionMatches(1, word, 1, word.length() - 1) && !scalar.equals(word.toUpperCase(Locale.ROOT))) {
            return Tag.STR;
        }
        if (word.equals("null")) {
            return Tag.NULL;
        }
        return TRUE.contains(word) || FALSE.contains(word) ? Tag.BOOL : Tag.STR;
    }

    /** The value of a scalar of the type {@link Tag#BOOL}. */
    static boolean isTrue(String scalar) {
        return TRUE.contains(scalar.toLowerCase(Locale.ROOT));
    }
}
