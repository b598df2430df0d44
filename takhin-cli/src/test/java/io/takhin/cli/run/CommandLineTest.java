package io.takhin.cli.run;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.command.Option;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.fake.Golden;
import io.takhin.cli.fake.Replies;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.admin.topic.TopicSummary;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CommandLineTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "topic cre orders|unknown command \"topic cre\"; did you mean create? see: takhin topic --help",
                "topic consume orders|unknown command \"topic consume\"; did you mean takhin consume? see: takhin topic"
                        + " --help",
                "security user list|unknown command \"security user\"; did you mean takhin user? see: takhin security"
                        + " --help",
                "passwd bob|unknown command \"passwd\"; did you mean takhin user passwd? see: takhin --help",
                "seq 10|unknown command \"seq\"; see: takhin --help",
                "topicc list|unknown command \"topicc\"; did you mean topic? see: takhin --help",
                "ls|unknown command \"ls\"; did you mean takhin topic list? see: takhin --help",
                "get topics|unknown command \"get\"; did you mean takhin topic describe or takhin group describe?"
                        + " see: takhin --help",
                "topic ls|unknown command \"topic ls\"; did you mean list? see: takhin topic --help",
                "topic rm orders|unknown command \"topic rm\"; did you mean delete? see: takhin topic --help",
                "context rm dev|unknown command \"context rm\"; did you mean remove? see: takhin context --help",
                "nonsense --help|unknown command \"nonsense\"; see: takhin --help",
                "topic nonsense --help|unknown command \"topic nonsense\"; see: takhin topic --help",
                "--help topicc|unknown command \"topicc\"; did you mean topic? see: takhin --help",
                "xyzzy|unknown command \"xyzzy\"; see: takhin --help",
                "topic list --int|unknown option --int; did you mean --internal? see: takhin topic list --help",
                "topic list --brokers=a:1|unknown option --brokers; use --bootstrap with the admin address, whose port"
                        + " is 7070 by default",
                "topic list --boot=a:1|unknown option --boot; did you mean --bootstrap? see: takhin topic list --help",
                "topic list orders|unexpected argument \"orders\"; see: takhin topic list --help",
                "topic|\"takhin topic\" needs a command: create, list, describe, alter, add-partitions, trim, delete,"
                        + " set-defaults;"
                        + " see: takhin topic --help",
                "topic create|TOPIC is missing; see: takhin topic create --help",
                "topic alter a b|unexpected argument \"b\"; see: takhin topic alter --help",
                "topic create a/b|TOPIC: topic name \"a/b\": only letters, digits, '.', '_' and '-' are allowed",
                "topic create a --partitions|--partitions needs a value: N; see: takhin topic create --help",
                "topic create a -p 0|--partitions: invalid number \"0\": expected an integer of at least 1",
                "topic create a -p 1 -p 2|--partitions is given more than once; see: takhin topic create --help",
                "topic create a -c x|--config: invalid setting \"x\": expected NAME=VALUE",
                "topic create a -c x=1 -c x=2|--config: x is given more than once",
                "topic alter a|no change given: add --config NAME=VALUE, --remove NAME or --replication-factor N",
                "topic alter a --config x=1 --remove x|config x is given more than once",
                "topic add-partitions a|--total: missing value: N",
                "topic trim a --to middle|--to: invalid offset \"middle\": expected start, end, N, -N (before the"
                        + " end), -5m (before now) or a time such as 2026-01-31T12:00:00Z",
                "topic list --timeout 5|--timeout: invalid duration \"5\": add a unit, e.g. 5s",
                "topic list --timeout 0s|--timeout: must be longer than 0",
                "topic list --bootstrap here|--bootstrap: invalid address \"here\": expected HOST:PORT",
                "topic list --bootstrap a:99999|--bootstrap: invalid address \"a:99999\": expected HOST:PORT with a"
                        + " port up to 65535",
                "topic list -o xml|--output: invalid value \"xml\": expected one of table, wide, json, jsonl, yaml,"
                        + " name",
                "wait forever|CONDITION: unknown condition \"forever\": expected one of ready, leader, nodes=N,"
                        + " in-sync, topic=NAME, caught-up=ID",
                "produce t -f %k%v|--format: %k has no end: add a separator after it, or its length (%K) before it",
                "produce t -p 1 --keep-partition|--partition and --keep-partition exclude each other",
                "consume t --to start|--to: invalid end \"start\": expected end, N or a time",
            })
    void saysWhatIsWrongAndWhatWouldBeRight(String line, String problem) {
        // Given
        var client = Replies.topics();
        var cli = new CliRun(client);

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals("takhin: " + problem + "\n", cli.err());
        assertEquals(ExitCode.USAGE, code);
        assertEquals("", cli.out());
        assertEquals(List.of(), client.requests());
    }

    @Test
    void takesGlobalOptionsBeforeAndBehindTheCommand() {
        // Given
        var before = new CliRun(Replies.topics());
        var behind = new CliRun(Replies.topics());

        // When
        before.run("-o", "name", "topic", "list");
        behind.run("topic", "list", "--output=name");

        // Then
        assertEquals("orders\npayments\n", before.out());
        assertEquals("orders\npayments\n", behind.out());
    }

    @Test
    void prefersAFlagToTheEnvironmentAndThatToTheDefault() {
        // Given
        var byDefault = new CliRun(Replies.topics());
        var byEnvironment = new CliRun(Replies.topics()).env("TAKHIN_BOOTSTRAP", "a:1,b:2");
        var byFlag = new CliRun(Replies.topics()).env("TAKHIN_BOOTSTRAP", "a:1,b:2");

        // When
        byDefault.run("topic", "list");
        byEnvironment.run("topic", "list");
        byFlag.run("topic", "list", "--bootstrap", "[::1]:7070");

        // Then
        assertEquals(List.of(List.of("127.0.0.1:7070")), byDefault.opened());
        assertEquals(List.of(List.of("a:1", "b:2")), byEnvironment.opened());
        assertEquals(List.of(List.of("[::1]:7070")), byFlag.opened());
    }

    @Test
    void readsEveryGlobalOptionFromItsVariable() {
        // Given
        var client = Replies.topics();
        var cli = new CliRun(client)
                .env("TAKHIN_OUTPUT", "name")
                .env("TAKHIN_TIMEOUT", "5m")
                .env("TAKHIN_YES", "true");

        // When
        var code = cli.run("topic", "delete", "orders");

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertEquals("orders\n", cli.out());
        assertEquals(List.of(Duration.ofMinutes(5)), client.timeouts());
    }

    @Test
    void namesTheVariableThatIsWrong() {
        // Given
        var cli = new CliRun(Replies.topics()).env("TAKHIN_YES", "perhaps");

        // When
        var code = cli.run("topic", "list");

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertEquals("takhin: TAKHIN_YES: \"perhaps\": expected true or false\n", cli.err());
    }

    @Test
    void sendsWhatWasAskedFor() {
        // Given
        var client = Replies.topics();
        var cli = new CliRun(client);

        // When
        cli.run("topic", "create", "orders", "-p", "12", "-r", "3", "-c", "a=b=c", "--if-not-exists", "--dry-run");

        // Then
        assertEquals(
                List.of(new TopicCreate.Request("orders", 12, 3, Map.of("a", "b=c"), true, true)), client.requests());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "relative", "/proc"})
    void needsNoHomeThatCanBeWritten(String home) {
        // Given
        var cli = new CliRun(Replies.topics()).env("HOME", home);

        // When
        var code = cli.run("topic", "list", "-o", "name");

        // Then
        assertEquals(ExitCode.OK, code);
        assertEquals("orders\npayments\n", cli.out());
        assertEquals("", cli.err());
    }

    @ParameterizedTest
    @ValueSource(strings = {"current: prod\ncontexts:\n  prod:\n    boot", "current: gone\n", "\0\0\0", "\u00ff"})
    void usesNoClusterWithDamagedContextsUnlessOneIsNamed(String text, @TempDir Path home) throws IOException {
        // Given
        var file = home.resolve(".config/takhin/contexts.yaml");
        Files.createDirectories(file.getParent());
        Files.write(file, text.getBytes(StandardCharsets.ISO_8859_1));
        var client = Replies.topics();
        var reads = new CliRun(client).env("HOME", home.toString());
        var changes = new CliRun(Replies.topics()).env("HOME", home.toString());
        var named = new CliRun(Replies.topics()).env("HOME", home.toString());

        // When
        var codes = List.of(
                reads.run("topic", "list", "-o", "name"),
                changes.run("topic", "create", "orders"),
                named.run("topic", "create", "orders", "--bootstrap", "127.0.0.1:7070"));

        // Then
        assertEquals(List.of(ExitCode.USAGE, ExitCode.USAGE, ExitCode.OK), codes);
        assertEquals(List.of(), client.requests());
        assertEquals(changes.err(), reads.err());
        assertTrue(changes.err().endsWith("or name the cluster with --bootstrap\n"), changes.err());
        assertEquals(1, changes.err().lines().count());
        assertEquals("", named.err());
    }

    @Test
    void escapesControlCharactersOfNamesAndMessagesOnATerminal() {
        // Given
        var topic = new TopicSummary("a\u001b[2J", "a1B2c3D4e5F6g7H8i9J0kA", 1, 1, 0);
        var client = new FakeAdminClient()
                .answer(AdminMethods.TOPIC_LIST, new TopicList.Reply(List.of(topic)))
                .fail(AdminMethods.TOPIC_DESCRIBE, AdminError.of(ErrorCode.NOT_FOUND, "no topic a\u001b[2J"));
        var terminal = new CliRun(client).onTerminal().env("NO_COLOR", "1");
        var pipe = new CliRun(client);

        // When
        terminal.run("topic", "list", "-o", "name");
        terminal.run("topic", "describe", "a");
        pipe.run("topic", "list", "-o", "name");

        // Then
        assertEquals("a\\x1b[2J\n", terminal.out());
        assertEquals("takhin: no topic a\\x1b[2J\n", terminal.err());
        assertEquals("a\u001b[2J\n", pipe.out());
    }

    @Test
    void repeatsACommandUntilNobodyReads() {
        // Given
        var written = new ByteArrayOutputStream();
        var reader = new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                if (written.toString(StandardCharsets.UTF_8).endsWith("payments\norders\npayments\n")) {
                    throw new IOException("Broken pipe");
                }
                written.write(b);
            }
        };
        var client = Replies.topics();

        // When
        var code = new CliRun(client).writingTo(reader).run("topic", "list", "-w", "-o", "name");

        // Then
        assertEquals(ExitCode.OK, code);
        assertEquals("orders\npayments\norders\npayments\n", written.toString(StandardCharsets.UTF_8));
        assertEquals(3, client.requests().size());
    }

    @Test
    void coloursOnlyWhereItIsWantedAndNeverInJson() {
        // Given
        var terminal = new CliRun(Replies.topics()).onTerminal();
        var noColor = new CliRun(Replies.topics()).onTerminal().env("NO_COLOR", "1");
        var forced = new CliRun(Replies.topics()).env("CLICOLOR_FORCE", "1");
        var flagged = new CliRun(Replies.topics()).env("NO_COLOR", "1");
        var json = new CliRun(Replies.topics()).onTerminal();

        // When
        terminal.run("topic", "list");
        noColor.run("topic", "list");
        forced.run("topic", "list");
        flagged.run("topic", "list", "--color", "always");
        json.run("topic", "list", "-o", "json", "--color", "always");

        // Then
        assertTrue(terminal.out().contains("\u001b["));
        assertTrue(!noColor.out().contains("\u001b["));
        assertTrue(forced.out().contains("\u001b["));
        assertTrue(flagged.out().contains("\u001b["));
        assertTrue(!json.out().contains("\u001b["));
    }

    @Test
    void explainsItselfAndItsGroups() throws IOException {
        // Given
        var bare = new CliRun(new FakeAdminClient());
        var program = new CliRun(new FakeAdminClient());
        var group = new CliRun(new FakeAdminClient());

        // When
        bare.run();
        program.run("--help");
        group.run("topic", "--help");

        // Then
        Golden.assertSame("help/takhin.txt", program.out());
        Golden.assertSame("help/topic.txt", group.out());
        assertEquals(program.out(), bare.out());
        assertTrue(program.out().lines().count() <= 40);
    }

    @ParameterizedTest
    @CsvSource({"help --all, all", "node --help, node", "members --help, node", "help broker, node"})
    void hasTheseFurtherPages(String line, String page) throws IOException {
        // Given
        var cli = new CliRun(new FakeAdminClient());

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        Golden.assertSame("help/" + page + ".txt", cli.out());
    }

    @ParameterizedTest
    @CsvSource({
        "members add 4, add-voter",
        "cluster config set a b, config explain",
        "node add 4, add-voter",
        "member remove 4, remove-server",
        "members, node list",
        "operator raft list-peers, node list",
        "operator raft remove-peer -id 4, remove-server",
        "redpanda admin brokers decommission 4, remove-server",
        "redpanda admin brokers recommission 4, node undrain",
        "kafka-storage.sh format, init",
        "acl bootstrap, security enable",
        "move-leader 2, leader transfer",
        "server drain 2, node drain",
        "status, health",
        "kafka-console-producer.sh --topic t, produce",
        "kafka-consumer-groups --list, group list",
        "endpoint health, health",
        "cluster status, health",
        "acl delete, acl allow --remove",
        "snapshot save x, backup create",
        "consumer-groups --reset-offsets, group seek"
    })
    void leadsFromTheCommandsOfOtherToolsToItsOwn(String line, String command) {
        // Given
        var cli = new CliRun(new FakeAdminClient());

        // When
        var code = cli.run(line.split(" "));

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertTrue(cli.err().contains("did you mean takhin " + command), cli.err());
        assertEquals(ExitCode.OK, new CliRun(new FakeAdminClient()).run((command + " --help").split(" ")));
    }

    @Test
    void documentsEveryCommandTheSameWay() throws IOException {
        var catalogue = Commands.all(endpoints -> new FakeAdminClient(), () -> {});
        for (var entry : catalogue.entries()) {
            // Given
            var description = catalogue.command(entry).description();

            // When
            var cli = new CliRun(new FakeAdminClient());
            var words = (entry.name() + " --help").split(" ");
            var code = cli.run(words);

            // Then
            assertEquals(ExitCode.OK, code);
            Golden.assertSame("help/" + entry.name().replace(' ', '-') + ".txt", cli.out());
            assertEquals(entry.name(), description.name());
            assertTrue(
                    cli.out()
                            .lines()
                            .allMatch(line -> line.length() <= 80 || line.matches("  (sudo -u takhin )?takhin .*")),
                    cli.out());
            boolean shows = entry.name().matches(".* (list|describe)");
            assertTrue(!shows || cli.out().contains("--watch"), entry.name() + " can't be repeated");
            var names = new HashSet<String>();
            description.options().stream()
                    .map(Option::names)
                    .forEach(list -> list.forEach(
                            name -> assertTrue(names.add(name), entry.name() + " has " + name + " twice")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"reference/kafka-tools.md", "guides/emergencies.md"})
    void acceptsTheCommandsInTheTextOfAPage(String page) throws IOException {
        // Given
        var parser = new Parser(Commands.all(endpoints -> new FakeAdminClient(), () -> {}), Map.of());
        var lines = Pattern.compile("`(?:sudo )?takhin ([^`]+)`")
                .matcher(Files.readString(Path.of("../docs", page)))
                .results()
                .map(found -> found.group(1).replaceAll("\\b(N|PARTITION|OFFSET)\\b", "1"))
                .toList();

        // When, then
        assertTrue(lines.size() > 20, lines.toString());
        for (var line : lines) {
            assertInstanceOf(
                    Parser.Run.class, assertDoesNotThrow(() -> parser.parse(List.of(line.split(" "))), line), line);
        }
    }

    @Test
    void printsASchemaOfEveryDocument() throws IOException {
        var catalogue = Commands.all(endpoints -> new FakeAdminClient(), () -> {});
        for (var entry : catalogue.entries()) {
            if (catalogue.command(entry).description().output().isPresent()) {
                // Given
                var cli = new CliRun(new FakeAdminClient());

                // When
                var code = cli.run(("output-schema " + entry.name()).split(" "));

                // Then
                assertEquals(ExitCode.OK, code);
                Golden.assertSame("schema/" + entry.name().replace(' ', '-') + ".json", cli.out());
            }
        }
    }

    @Test
    void repairsACurrentContextThatDoesNotExist(@TempDir Path home) throws IOException {
        // Given
        var file = Files.createDirectories(home.resolve(".config/takhin")).resolve("contexts.yaml");
        Files.writeString(file, "current: gone\ncontexts:\n  prod:\n    bootstrap: db1:7070\n");
        var cli = new CliRun(Replies.topics()).env("HOME", home.toString());

        // When
        var codes = List.of(cli.run("context", "list"), cli.run("context", "use", "prod"), cli.run("topic", "list"));

        // Then
        assertEquals(List.of(ExitCode.OK, ExitCode.OK, ExitCode.OK), codes, cli.err());
        assertEquals(List.of(List.of("db1:7070")), cli.opened());
    }
}
