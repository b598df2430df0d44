package io.takhin.cli.complete;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.cli.command.Completes;
import io.takhin.cli.command.Option;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.run.Commands;
import io.takhin.cli.user.NameKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

class SuggestionsTest {

    /** Placeholders of values that only the user knows. */
    private static final Set<String> FREE = Set.of(
            "VERSION",
            "OLD",
            "NEW",
            "NAME=SUBJECT",
            "N",
            "NAME",
            "NAME=VALUE",
            "KEY",
            "ID",
            "TEXT",
            "REGEX",
            "COMMAND",
            "SCOPES",
            "PATH=VALUE",
            "VALUE",
            "IP",
            "ADDR",
            "PARTITION",
            "SHA256",
            "URL",
            "HOST:PORT",
            "HOST:PORT,...",
            "ID@HOST:PORT,...");

    private final Suggestions suggestions = new Suggestions(
            Commands.all(globals -> new FakeAdminClient(), () -> {}),
            (kind, begun) ->
                    names(kind).stream().filter(name -> name.startsWith(begun)).toList());

    private static List<String> names(NameKind kind) {
        return switch (kind) {
            case TOPIC -> List.of("orders", "payments");
            case TIME -> List.of("2026-01-31T00:00:00Z");
            default -> List.of();
        };
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "topi|topic",
                "topic d|describe delete",
                "topic describe |orders payments",
                "topic describe orders |payments",
                "acl allow orders read |orders payments",
                "topic delete orders p|payments",
                "topic list --int|--internal",
                "topic list -o js|json jsonl",
                "topic list --output=js|--output=json --output=jsonl",
                "-o json topic describe o|orders",
                "output-schema topic al|alter",
                "wait top|topic=",
                "consume orders --from |start end earliest latest -10 -5m -1h 2026-01-31T00:00:00Z",
                "consume orders --from -5|-5m",
                "consume orders --to=e|--to=end",
                "topic trim orders --to 2|2026-01-31T00:00:00Z",
                "consume orders --idle 3|30s",
                "produce -f |jsonl",
            })
    void offersWhatTheScriptsOffer(String line, String expected) {
        // Given
        var words = new ArrayList<>(List.of(line.split(" ", -1)));
        var begun = words.removeLast();

        // When
        var offers = suggestions.of(words, begun);

        // Then
        assertEquals(expected, offers.stream().map(Suggestions.Offer::text).collect(Collectors.joining(" ")));
    }

    /** An option with a value, or an argument. */
    private record Parameter(String place, String label, Completes completes, Function<List<String>, ?> reader) {}

    private static List<Parameter> parameters() {
        var all = new ArrayList<Parameter>();
        var catalogue = Commands.all(globals -> new FakeAdminClient(), () -> {});
        for (var entry : catalogue.entries()) {
            var command = catalogue.command(entry).description();
            command.options().stream()
                    .filter(each -> each.shape() != Option.Shape.FLAG)
                    .forEach(each -> all.add(new Parameter(
                            entry.name() + " " + each.name(), each.label(), each.completes(), each.reader())));
            command.arguments()
                    .forEach(each -> all.add(new Parameter(
                            entry.name() + " " + each.label(), each.label(), each.completes(), each.reader())));
        }
        return all;
    }

    @Test
    void offersSomethingForEveryParameterWhoseValuesHaveAForm() {
        var without = parameters().stream()
                .filter(each -> each.completes.equals(Completes.NOTHING) && !FREE.contains(each.label));

        assertEquals(List.of(), without.map(Parameter::place).toList());
    }

    @ParameterizedTest
    @EnumSource(names = {"TOPIC", "GROUP", "SUBJECT", "USER", "MIRROR", "CONTEXT"})
    void offersTheKindThatAParameterIsNamedAfter(NameKind kind) {
        var wrong = parameters().stream()
                .filter(each -> each.label.equals(kind.name()) || each.place.endsWith(" --" + kind.word()))
                .filter(each -> !each.completes.equals(new Completes.Live(kind)));

        assertEquals(List.of(), wrong.map(Parameter::place).toList());
    }

    @Test
    void offersOnlyWordsThatTheParameterAccepts() {
        assertAll(parameters().stream()
                .flatMap(each -> words(each.completes).stream()
                        .filter(word -> !word.endsWith("="))
                        .map(word -> () ->
                                assertDoesNotThrow(() -> each.reader.apply(List.of(word)), each.place + " " + word))));
    }

    private static List<String> words(Completes completes) {
        return switch (completes) {
            case Completes.Words(var words) -> words;
            case Completes.Offsets(var words) -> words;
            case Completes.Several(var each) -> words(each);
            case Completes.Live _ -> List.of();
        };
    }

    @ParameterizedTest
    @CsvSource({
        "topic list, false, -1",
        "topci list, false, 0",
        "topic lst, false, 1",
        "topic li, true, -1",
        "topic lx, true, 1",
        "topic list --outptu json, false, 2",
        "topic list --outp, true, -1",
        "topic list -o nonsense, false, -1",
        "topic alter orders more, false, 3",
        "topic delete a b c, false, -1",
    })
    void findsTheFirstWordThatCanNotBe(String line, boolean typed, int expected) {
        assertEquals(
                expected,
                suggestions.firstWrong(List.of(line.split(" ")), typed).orElse(-1));
    }
}
