package io.takhin.common.config;

import java.util.Locale;

/** The edit distance of two words (Levenshtein). */
public final class EditDistance {

    private EditDistance() {}

    /** The number of edits between two words, ignoring case. */
    public static int between(String one, String other) {
        return withCase(one.toLowerCase(Locale.ROOT), other.toLowerCase(Locale.ROOT));
    }

    /** The number of edits between two words, where a change of case counts as an edit. */
    public static int withCase(String a, String b) {
        var row = new int[b.length() + 1];
        for (int j = 0; j <= b.length(); j++) {
            row[j] = j;
        }
        for (int i = 1; i <= a.length(); i++) {
            int diagonal = row[0];
            row[0] = i;
            for (int j = 1; j <= b.length(); j++) {
                int above = row[j];
                int change = diagonal + (a.charAt(i - 1) == b.charAt(j - 1) ? 0 : 1);
                row[j] = Math.min(change, Math.min(above, row[j - 1]) + 1);
                diagonal = above;
            }
        }
        return row[b.length()];
    }
}
