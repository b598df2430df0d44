package io.takhin.cli.complete;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.Replies;
import io.takhin.cli.fake.Tool;
import io.takhin.cli.user.Context;
import io.takhin.cli.user.ContextFile;
import io.takhin.cli.user.Contexts;
import io.takhin.cli.user.UserDirectories;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The completion scripts in their shells, with names recorded by commands. */
class CompletionIT {

    private static final Path SCRIPTS = Path.of("..", "completions").toAbsolutePath();

    /**
     * Passes a line to the completion function like bash, which also splits words at its word breaks. It replaces the
     * text after the last one, with an "@" but without others.
     */
    private static final String ASK_BASH = """
        . "$1/takhin.bash"
        PATH=/nonexistent
        COMP_LINE=$2 COMP_POINT=${#2} COMP_WORDS=() word= at=
        for ((i = 0; i < ${#2}; i++)); do
          c=${2:i:1}
          case $c in
            ' ' | '=' | ':' | '@')
              [[ -z $word ]] || COMP_WORDS+=("$word")
              [[ $c == ' ' ]] || COMP_WORDS+=("$c")
              word= at=
              [[ $c != '@' ]] || at=$c ;;
            *) word+=$c ;;
          esac
        done
        [[ -z $word && $c != ' ' ]] || COMP_WORDS+=("$word")
        COMP_CWORD=$((${#COMP_WORDS[@]} - 1))
        _takhin takhin "$at$word"
        echo "${COMPREPLY[*]}"
        """;

    @TempDir
    private Path home;

    @BeforeEach
    void setUp() throws IOException {
        ContextFile.of(new UserDirectories(Map.of("HOME", home.toString())))
                .write(Contexts.NONE
                        .with(new Context("prod", "prod:1", true))
                        .with(new Context("dev", "dev:1", false)));
        var names = Files.createDirectories(home.resolve(".cache/takhin/names/at-127.0.0.1:7070"));
        Files.writeString(names.resolve("groups"), "team:audit\nteam:billing\n");
        Files.writeString(names.resolve("users"), "joe@example.com\n");
        for (var words : List.of("topic list", "topic create invoices --context dev")) {
            var cli = new CliRun(Replies.topics()).env("HOME", home.toString());
            assertEquals(ExitCode.OK, cli.run(words.split(" ")), cli.err());
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "takhin topi|topic",
                "takhin topic d|describe delete",
                "takhin topic describe |orders payments",
                "takhin topic describe or|orders",
                "takhin topic delete orders p|payments",
                "takhin topic describe orders |payments",
                "takhin topic delete payments orders |''",
                "takhin acl allow orders read |orders payments",
                "takhin topic delete --if|--if-exists",
                "takhin topic list -o js|json jsonl",
                "takhin topic list --output=js|json jsonl",
                "takhin --context |dev prod",
                "takhin --context dev topic describe |orders",
                "takhin topic describe --context=prod |''",
                "takhin --bootstrap 127.0.0.1:7070 topic describe p|payments",
                "takhin --bootstrap other:1 topic describe p|''",
                "takhin consume --from @5 or|orders",
                "takhin output-schema topic al|alter",
                "takhin wait top|topic=",
                "takhin produce orders --compression gz|gzip",
                "takhin group describe team:|audit billing",
                "takhin group describe te|team:audit team:billing",
                "takhin nonsense |''",
            })
    void offersWhatFitsInBashFromTheCache(String line, String expected) throws IOException, InterruptedException {
        // Given
        var bash = new Tool("bash", "--norc", "-c", ASK_BASH, "bash", SCRIPTS.toString(), line).home(home);

        // When
        var result = bash.run("");

        // Then
        assertEquals(expected + "\n", result.out());
        assertEquals("", result.err());
    }

    @Test
    void completesAtTabInAnInteractiveBash() throws IOException, InterruptedException {
        // Given
        assumeTrue(Tool.isThere("script"), "script (package bsdutils) is needed for a pseudo terminal");
        var bash = new Tool("script", "-qec", "bash --norc --noprofile -i", "/dev/null").home(home);

        // When
        var result = bash.run("bind 'set bell-style none'; takhin() { printf '<%s>' \"$@\"; }; . " + SCRIPTS
                + "/takhin.bash\n"
                + "takhin topic descr\tor\t--outp\tjs\t\u0001\u000b" // complete the typed line, then discard it
                + "takhin topic describe pay\t-o ya\t\n"
                + "takhin group describe team:b\t--output=ya\t\n"
                + "takhin user delete joe@ex\t\n"
                + "exit\n");

        // Then
        assertTrue(result.out().contains("<topic><describe><payments><-o><yaml>"), result.out());
        assertTrue(result.out().contains("<group><describe><team:billing><--output=yaml>"), result.out());
        assertTrue(result.out().contains("<user><delete><joe@example.com>"), result.out());
    }

    @Test
    void listsTheNamesAtTheFirstTabOnly() throws IOException, InterruptedException {
        // Given: a program that records a name, as the real one does
        Files.createDirectories(home.resolve(".cache/takhin/names/at-new:1"));
        var script = """
            takhin() { echo "$*" >>~/calls; echo fresh >~/.cache/takhin/names/at-new:1/topics; }
            """ + ASK_BASH + "_takhin takhin \"$word\"";
        var line = "takhin --bootstrap new:1 topic describe f";

        // When
        var result = new Tool("bash", "--norc", "-c", script, "bash", SCRIPTS.toString(), line)
                .home(home)
                .run("");

        // Then
        assertEquals("fresh\n", result.out());
        assertEquals("topic list --bootstrap new:1 --timeout 3s\n", Files.readString(home.resolve("calls")));
    }

    @Test
    void saysNothingWhereThereAreNoNames() throws IOException, InterruptedException {
        // Given
        var nowhere = home.resolve("nowhere");
        var bash = new Tool("bash", "--norc", "-c", ASK_BASH, "bash", SCRIPTS.toString(), "takhin topic describe o")
                .home(nowhere);

        // When
        var result = bash.run("");

        // Then
        assertEquals("\n", result.out());
        assertEquals("", result.err());
    }

    @Test
    void usesNoSubshellInBash() throws IOException {
        var script = Files.readString(SCRIPTS.resolve("takhin.bash"));
        var code = script.lines().filter(line -> !line.startsWith("#")).toList();
        for (var line : code) {
            assertFalse(line.replace("$((", "").contains("$("), line);
            assertFalse(line.contains("`") || line.contains("<(") || line.contains(" & "), line);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"bash", "zsh", "fish"})
    void isValidInItsShell(String shell) throws IOException, InterruptedException {
        // Given
        assumeTrue(Tool.isThere(shell), shell + " is not installed");

        // When
        var result = new Tool(shell, "-n", SCRIPTS.resolve("takhin." + shell).toString())
                .home(home)
                .run("");

        // Then
        assertEquals(0, result.code(), result.err());
        assertEquals("", result.err());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "takhin topic describe or|orders",
                "takhin topic describe orders |payments",
                "takhin topic list --output=y|--output=yaml",
                "takhin --context dev topic describe |orders",
                "takhin topic describe --context=prod |''",
                "takhin output-schema topic al|alter",
            })
    void offersWhatFitsInFish(String line, String expected) throws IOException, InterruptedException {
        // Given
        assumeTrue(Tool.isThere("fish"), "fish is not installed");
        var fish = new Tool(
                        "fish",
                        "--no-config",
                        "-c",
                        "source $argv[1]/takhin.fish; complete -C $argv[2]",
                        SCRIPTS.toString(),
                        line)
                .home(home);

        // When
        var result = fish.run("");

        // Then
        assertEquals(
                expected,
                result.out()
                        .lines()
                        .map(offer -> offer.replaceFirst("\t.*", ""))
                        .reduce("", String::concat));
        assertEquals("", result.err());
    }
}
