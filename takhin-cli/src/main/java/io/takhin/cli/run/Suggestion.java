package io.takhin.cli.run;

import io.takhin.common.config.EditDistance;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;

/** Suggests a correction for a misspelt word. */
final class Suggestion {

    private static final int EDITS_MAX = 2;

    private Suggestion() {}

    /** The closest name: one that starts with the word, or differs by at most two edits and half of its letters. */
    static Optional<String> of(String word, Collection<String> names) {
        var bare = bare(word);
        return names.stream()
                .filter(name -> bare(name).length() > 1)
                .filter(name -> isNear(bare, bare(name)))
                .min(Comparator.comparingInt((String name) -> EditDistance.withCase(bare, bare(name)))
                        .thenComparing(Comparator.comparingInt(String::length).reversed()) // typos often omit letters
                        .thenComparing(Comparator.naturalOrder()));
    }

    private static boolean isNear(String word, String name) {
        int edits = EditDistance.withCase(word, name);
        return (word.length() > 1 && name.startsWith(word))
                || (edits <= EDITS_MAX && edits < name.length() - 1 && 2 * edits <= word.length());
    }

    private static String bare(String name) {
        return name.replaceFirst("^-+", "");
    }
}
