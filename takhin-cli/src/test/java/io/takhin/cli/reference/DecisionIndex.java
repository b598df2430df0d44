package io.takhin.cli.reference;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** The page docs/adr/README.md: a line for each decision record, with its title. */
final class DecisionIndex {

    private static final Pattern FILE = Pattern.compile("(\\d{4})-.*\\.md");

    private static final String INTRODUCTION = """
        # Decisions

        [The design pages](../design/README.md) describe the design and its reasons. These records add details and measurements for single decisions. All of them hold as written: a record
        that no longer does is corrected or deleted, which explains the gaps in the numbers. This page is generated from their titles.

        | | decision |
        |---|---|
        """;

    private DecisionIndex() {}

    /** The index of the records in a directory, none of which may be marked as replaced. */
    static String of(Path directory) throws IOException {
        var text = new StringBuilder(INTRODUCTION);
        for (var file : records(directory)) {
            var name = file.getFileName().toString();
            int number = Integer.parseInt(name.substring(0, 4));
            var record = Files.readString(file);
            assertFalse(record.contains("\nStatus:"), () -> name + " has a status: correct or delete it instead");
            var heading = record.lines().findFirst().orElse("");
            var start = "# " + number + ". ";
            assertTrue(heading.startsWith(start), () -> name + " does not begin with \"" + start + "\"");
            text.append("| [%d](%s) | %s |\n".formatted(number, name, heading.substring(start.length())));
        }
        return text.toString();
    }

    private static List<Path> records(Path directory) throws IOException {
        try (var files = Files.list(directory)) {
            return files.filter(
                            file -> FILE.matcher(file.getFileName().toString()).matches())
                    .sorted()
                    .toList();
        }
    }
}
