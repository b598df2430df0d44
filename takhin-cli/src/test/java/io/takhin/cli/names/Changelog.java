package io.takhin.cli.names;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The releases and upgrade steps of CHANGELOG.md. A step is an item below the heading "Upgrade steps". It begins with
 * the names that it covers, in backticks and separated by commas; a colon and what users have to do follow.
 */
record Changelog(String text) {

    private static final String UNRELEASED = "Unreleased";
    private static final Pattern RELEASE = Pattern.compile("(?m)^## \\[([^]]+)]");
    private static final Pattern STEPS = Pattern.compile("(?ms)^### Upgrade steps$(.*?)(?=^#{2,3} |\\z)");
    private static final Pattern STEP = Pattern.compile("(?m)^- (`[^`\n]+`(?:, `[^`\n]+`)*): +\\S");
    private static final Pattern NAME = Pattern.compile("`([^`]+)`");

    /** The releases, the latest first. */
    List<String> releases() {
        return firstGroups(RELEASE, text)
                .filter(name -> !name.equals(UNRELEASED))
                .toList();
    }

    /** The names that have a step in a section after this release. */
    Set<String> stepsAfter(String release) {
        return firstGroups(STEPS, text.substring(0, text.indexOf("\n## [" + release + "]")))
                .flatMap(steps -> firstGroups(STEP, steps))
                .flatMap(names -> firstGroups(NAME, names))
                .collect(Collectors.toSet());
    }

    /** A message for each break of this release that has no step. */
    List<String> missingSteps(String release, Map<String, String> breaks) {
        var covered = stepsAfter(release);
        return breaks.entrySet().stream()
                .filter(broken -> !covered.contains(broken.getKey()))
                .map(broken -> """
                    Compared with release %s, `%s` %s. Undo that. If users gain from it, add this line to CHANGELOG.md \
                    instead, below "## [Unreleased]" and "### Upgrade steps":
                    - `%2$s`: WHAT USERS HAVE TO DO\
                    """.formatted(release, broken.getKey(), broken.getValue()))
                .toList();
    }

    private static Stream<String> firstGroups(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(found -> found.group(1));
    }
}
