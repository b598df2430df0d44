package io.takhin.cli.run;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.Clients;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.command.Option;
import io.takhin.cli.fake.CliRun;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ForeignOptionsTest {
    private static final Clients NO_CLUSTER = _ -> {
        throw new AssertionError("the line was accepted");
    };

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "consume orders --from-beginning | consume starts at the first record",
                "consume orders --max-messages 5 | use --count N",
                "consume orders -o start | use --from and --to",
                "consume orders -o -10 | use --from and --to",
                "consume --topic orders | name the topic as an argument",
                "produce orders -Z | to write a tombstone",
                "group seek billing --to-earliest | use --to start",
                "topic alter orders --set retention.ms=1d | use --config NAME=VALUE",
                "health --accept-defaults | takhin topic set-defaults",
                "init --cluster-id abc | a random id",
                "schema topic describe | did you mean takhin output-schema COMMAND?",
                "schema topic list | did you mean takhin output-schema COMMAND?",
                "schema health | did you mean takhin output-schema COMMAND?",
                "topic list --bootstrap-server db1:9092 | admin address"
            })
    void aGuessedOptionGetsAdvice(String line, String advice) {
        // Given
        var cli = new CliRun(NO_CLUSTER);

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertTrue(cli.err().contains(advice), cli::err);
    }

    @Test
    void adviceNamesOnlyOptionsThatItsCommandsHave() {
        // Given
        var catalogue = Commands.all(NO_CLUSTER, () -> {});

        for (var advice : ForeignOptions.ALL) {
            // When
            var entries = catalogue.entries().stream()
                    .filter(entry -> entry.name().matches(advice.commands()))
                    .toList();
            var named = Pattern.compile("--[a-z-]+")
                    .matcher(advice.text())
                    .results()
                    .map(MatchResult::group)
                    .toList();

            // Then
            assertFalse(entries.isEmpty(), advice::toString);
            for (var entry : entries) {
                var options = Stream.concat(
                                catalogue.command(entry).description().options().stream(), GlobalOptions.all().stream())
                        .map(Option::name)
                        .toList();
                assertTrue(options.containsAll(named), () -> entry.name() + ": " + advice);
            }
        }
    }
}
