package io.takhin.common.reference;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.common.reference.AdminMembers.Member;
import io.takhin.common.reference.AdminMembers.Presence;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Commands and daemons of different releases work together. A file for each release has the members of its messages;
 * these files are never changed. {@code -Dtakhin.release=0.2.0} creates that of a release.
 */
class AdminCompatibilityTest {

    private static final Path RELEASES = Path.of("src/test/resources/admin-api");
    private static final String REQUEST = " request";

    private static List<Path> releases() throws IOException {
        var made = System.getProperty("takhin.release");
        if (made != null) {
            var lines = AdminMembers.list().entrySet().stream().map(one -> one.getKey() + " " + one.getValue());
            Files.write(Files.createDirectories(RELEASES).resolve(made + ".txt"), lines.toList());
        }
        assumeTrue(Files.isDirectory(RELEASES), "nothing has been released yet");
        try (var files = Files.list(RELEASES)) {
            return files.toList();
        }
    }

    @Test
    void worksWithEveryRelease() throws IOException {
        for (var release : releases()) {
            // When
            var problems = problems(read(release), AdminMembers.list());

            // Then
            assertEquals(List.of(), problems, release::toString);
        }
    }

    @Test
    void findsWhatAnotherReleaseWouldRefuse() {
        // Given
        var before = members("a request.id text REQUIRED", "a reply.n integer DEFAULTED", "a reply.was text REQUIRED");

        // When
        var problems = problems(
                before,
                members(
                        "a request.force boolean DEFAULTED",
                        "a request.id text REQUIRED",
                        "a reply.more text REQUIRED",
                        "a reply.n text REQUIRED",
                        "b request.id text REQUIRED"));

        // Then
        assertEquals(
                List.of(
                        "a reply.n: was integer DEFAULTED, is text REQUIRED",
                        "a reply.was: missing",
                        "a reply.more: not in replies of that release, so it must be optional",
                        "a request.force: that release refuses it, so it must be omitted when it has no value"),
                problems);
    }

    private static List<String> problems(Map<String, Member> released, Map<String, Member> now) {
        var problems = new ArrayList<String>();
        released.forEach((path, before) -> {
            var after = now.get(path);
            if (after == null) {
                problems.add(path + ": missing");
            } else if (!after.type().equals(before.type()) || !fits(before.presence(), after.presence())) {
                problems.add(path + ": was " + before + ", is " + after);
            }
        });
        var objects = released.keySet().stream()
                .flatMap(path -> Stream.of(object(path), method(path) + REQUEST, method(path) + " reply"))
                .collect(Collectors.toSet());
        now.forEach((path, member) -> {
            if (!released.containsKey(path) && objects.contains(object(path))) {
                if (path.startsWith(method(path) + REQUEST) && member.presence() != Presence.OPTIONAL) {
                    problems.add(path + ": that release refuses it, so it must be omitted when it has no value");
                } else if (member.presence() == Presence.REQUIRED) {
                    problems.add(path + ": not in replies of that release, so it must be optional");
                }
            }
        });
        return problems;
    }

    /** Whether the reader of one release finds what the writer of the other sends, in both directions. */
    private static boolean fits(Presence before, Presence after) {
        boolean olderOmits = before == Presence.OPTIONAL && after == Presence.REQUIRED;
        boolean newerOmits = before == Presence.REQUIRED && after == Presence.OPTIONAL;
        return !olderOmits && !newerOmits;
    }

    private static String method(String path) {
        return path.substring(0, path.indexOf(' '));
    }

    /** The path of the object that has a member. */
    private static String object(String path) {
        return path.substring(0, path.lastIndexOf('.'));
    }

    private static Map<String, Member> read(Path file) throws IOException {
        return members(Files.readAllLines(file).toArray(String[]::new));
    }

    private static Map<String, Member> members(String... lines) {
        var members = new TreeMap<String, Member>();
        for (var line : lines) {
            int end = line.indexOf(' ', line.indexOf(' ') + 1);
            members.put(line.substring(0, end), Member.parse(line.substring(end + 1)));
        }
        return members;
    }
}
