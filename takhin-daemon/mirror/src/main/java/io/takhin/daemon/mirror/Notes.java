package io.takhin.daemon.mirror;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** Collects lines for the user, in which a source may have chosen names and messages. Not thread-safe. */
final class Notes {

    private static final int LINES_MAX = 100;
    private static final int CHARS_MAX = 400;

    private final Set<String> lines = new LinkedHashSet<>();
    private final int linesMax;
    private int omitted;

    /** Creates a collector with the default maximum number of lines. */
    Notes() {
        this(LINES_MAX);
    }

    /** Keeps this many lines, and counts further ones. */
    Notes(int linesMax) {
        this.linesMax = linesMax;
    }

    /** Shortens a line. */
    static String line(String text) {
        return text.length() <= CHARS_MAX ? text : text.substring(0, CHARS_MAX) + "...";
    }

    /** A failure as one line. */
    static String line(Throwable failure) {
        var message = failure.getMessage();
        return line(failure instanceof IOException && message != null ? message : failure.toString());
    }

    void add(String text) {
        if (lines.size() < linesMax) {
            lines.add(line(text));
        } else {
            omitted++;
        }
    }

    List<String> all() {
        return Stream.concat(lines.stream(), omitted == 0 ? Stream.empty() : Stream.of("and " + omitted + " more"))
                .toList();
    }
}
