package io.takhin.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.Catalogue;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.common.admin.ChangeReport;
import java.io.IOException;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import tools.jackson.databind.json.JsonMapper;

/** Scripts learn from one member, {@code changed}, whether a command has changed anything. */
class ChangedMemberTest {

    /** The last words of commands that change nothing. */
    private static final Set<String> READING = Set.of(
            "list",
            "describe",
            "show",
            "status",
            "info",
            "lag",
            "test",
            "check",
            "verify",
            "validate",
            "explain",
            "export",
            "health",
            "wait",
            "top",
            "ui",
            "leader",
            "ca",
            "new-cluster",
            "output-schema",
            "schema",
            "diff",
            "help",
            "completion",
            "version");

    private static final Set<String> EXCEPTIONS = Set.of(
            // They print records, or have no result of their own.
            "consume",
            "serve",
            "repl",
            "batch",
            // It deletes its topic again.
            "check perf",
            // A mirror makes the same changes by itself at any time.
            "mirror sync");

    private static final Catalogue CATALOGUE = Commands.all(_ -> new FakeAdminClient(), () -> {});

    static Stream<String> commands() {
        return CATALOGUE.entries().stream().map(Catalogue.Entry::name);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void everyCommandHasItUnlessItIsKnownToChangeNothing(String name) throws IOException {
        // Given
        var command = CATALOGUE.describe(name).orElseThrow();
        var cli = new CliRun(new FakeAdminClient());

        // When
        cli.run(("output-schema " + name).split(" "));

        // Then
        if (READING.contains(command.path().getLast()) || EXCEPTIONS.contains(name)) {
            assertFalse(
                    command.options().stream().anyMatch(option -> option.name().equals("--dry-run")));
        } else {
            assertTrue(
                    ChangeReport.class.isAssignableFrom(command.output().orElseThrow()),
                    "the result of " + name + " must implement ChangeReport");
            var schema = new JsonMapper().readTree(cli.out());
            assertEquals("boolean", schema.at("/properties/changed/type").asString());
            assertEquals(
                    1,
                    schema.get("required")
                            .valueStream()
                            .filter(member -> member.asString().equals("changed"))
                            .count());
        }
    }
}
