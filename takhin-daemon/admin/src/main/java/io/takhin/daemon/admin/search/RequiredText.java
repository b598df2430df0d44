package io.takhin.daemon.admin.search;

import com.google.re2j.Pattern;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Finds a set of texts such that every match of a regular expression contains one of them. Looking for these texts is
 * much faster than the expression, and excludes most records.
 *
 * <p>A text is a run of literal characters and of classes of ASCII characters. Anything else ends a run, and so does a
 * repetition whose count can vary. Each alternative contributes either one of its runs or the texts of one of its
 * groups that is not optional, whichever is the least likely to occur by chance. The empty text is in everything. It is
 * also the result for syntax that this class does not know.
 */
final class RequiredText {

    private static final String IGNORE_CASE = "(?i)";

    /** Maximum number of texts. Each has a buffer, and needs a pass over the bytes. */
    private static final int TEXTS_MAX = 16;

    private static final int ASCII = 128;
    private static final List<List<BitSet>> NONE = List.of(List.of());

    /** Flags, named groups and classes, escapes that may have more than one character, and counts like 01. */
    private static final Pattern UNKNOWN = Pattern.compile("\\(\\?[^:]|\\[:|\\\\[0-9pPQx]|[{,]0\\d+[,}]");

    private static final Pattern REPETITION = Pattern.compile("(?:[*+?]|\\{(\\d+)(,\\d*)?})\\??");

    /** Occurs in each class and escape that can match a character outside ASCII. */
    private static final Pattern BEYOND_ASCII = Pattern.compile("^\\.|^\\[\\^|\\\\[CDSW]|[^\\x00-\\x7f]");

    private final String regex;
    private final boolean ignoreCase;
    private int at;

    private RequiredText(String regex, boolean ignoreCase) {
        this.regex = regex;
        this.ignoreCase = ignoreCase;
    }

    /** A condition that holds for all bytes that contain a match of a valid expression. */
    static Condition of(String regex) {
        boolean ignoreCase = regex.startsWith(IGNORE_CASE);
        var rest = ignoreCase ? regex.substring(IGNORE_CASE.length()) : regex;
        var texts = UNKNOWN.matcher(rest).find() ? NONE : new RequiredText(rest, ignoreCase).alternatives();
        return texts.stream().map(ByteSequence::of).reduce(Condition::or).orElseThrow();
    }

    /** Reads up to the end of the group or of the expression. */
    private List<List<BitSet>> alternatives() {
        var texts = new ArrayList<>(alternative());
        while (regex.startsWith("|", at)) {
            at++;
            texts.addAll(alternative());
        }
        return texts.size() > TEXTS_MAX ? NONE : texts;
    }

    private List<List<BitSet>> alternative() {
        var best = NONE;
        var run = new ArrayList<BitSet>();
        while (at < regex.length() && "|)".indexOf(regex.charAt(at)) < 0) {
            boolean isGroup = regex.charAt(at) == '(';
            var grouped = isGroup ? group() : NONE;
            var sets = isGroup ? List.<BitSet>of() : character();
            var count = count();
            Collections.nCopies(Math.min(count.min(), ByteSequence.LENGTH_MAX), sets)
                    .forEach(run::addAll);
            if (sets.isEmpty() || !count.exact() || count.min() > ByteSequence.LENGTH_MAX) {
                best = rarer(rarer(best, List.of(run)), count.min() > 0 ? grouped : NONE);
                run = new ArrayList<>();
            }
        }
        return rarer(best, List.of(run));
    }

    private List<List<BitSet>> group() {
        at += regex.startsWith("(?:", at) ? "(?:".length() : 1;
        var texts = alternatives();
        at++;
        return texts;
    }

    /** Reads a character, a class or an anchor. Returns the sets of its bytes; none if they are not known. */
    private List<BitSet> character() {
        int start = at;
        int first = regex.codePointAt(at);
        at = switch (first) {
            case '[' -> classEnd() + 1;
            case '\\' -> regex.offsetByCodePoints(at, 2);
            default -> regex.offsetByCodePoints(at, 1);
        };
        var text = regex.substring(start, at);
        if (first >= ASCII) {
            // Bytes that are not UTF-8 are read as the replacement character.
            boolean plain = !ignoreCase && first != '\ufffd' && Character.getType(first) != Character.SURROGATE;
            return plain ? ByteSequence.setsOf(text) : List.of();
        }
        if (BEYOND_ASCII.matcher(text).find()) {
            return List.of();
        }
        var pattern = Pattern.compile(text, ignoreCase ? Pattern.CASE_INSENSITIVE : 0);
        var set = new BitSet();
        IntStream.range(0, ASCII)
                .filter(each -> pattern.matches(Character.toString(each)))
                .forEach(set::set);
        // The set is empty for an anchor. K and S also have case variants outside ASCII, which the set lacks.
        return set.isEmpty() || (ignoreCase && (set.get('k') || set.get('s'))) ? List.of() : List.of(set);
    }

    /** The index of the bracket that closes the class; its first character never does. */
    private int classEnd() {
        int end = regex.charAt(at + 1) == '^' ? at + 2 : at + 1;
        do {
            end += regex.charAt(end) == '\\' ? 2 : 1;
        } while (regex.charAt(end) != ']');
        return end;
    }

    private record Count(int min, boolean exact) {}

    /** Reads the repetition, if there is one. */
    private Count count() {
        var repetition = REPETITION.matcher(regex.substring(at));
        if (!repetition.lookingAt()) {
            return new Count(1, true);
        }
        at += repetition.end();
        return repetition.group(1) == null
                ? new Count(repetition.group().startsWith("+") ? 1 : 0, false)
                : new Count(Integer.parseInt(repetition.group(1)), repetition.group(2) == null);
    }

    private static List<List<BitSet>> rarer(List<List<BitSet>> first, List<List<BitSet>> second) {
        return chance(second) < chance(first) ? second : first;
    }

    /** How likely one of the texts is at a position in random ASCII. */
    private static double chance(List<List<BitSet>> texts) {
        return texts.stream()
                .mapToDouble(text -> text.reversed().stream()
                        .limit(ByteSequence.LENGTH_MAX)
                        .mapToDouble(set -> (double) set.cardinality() / ASCII)
                        .reduce(1, (product, each) -> product * each))
                .sum();
    }
}
