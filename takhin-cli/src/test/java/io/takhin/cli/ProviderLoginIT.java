package io.takhin.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.client.Connections;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.common.Pause;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.testing.FakeProvider;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands log in with the token of a context, at a node that enforces permissions. */
@Tag("long")
class ProviderLoginIT {

    @TempDir
    private static Path home;

    @AutoClose
    private static FakeProvider provider;

    private static ProcessCluster node;

    @BeforeAll
    static void start() throws IOException {
        provider = FakeProvider.start();
        node = CliNodes.startDev(
                home,
                Map.of(
                        "TAKHIN_KAFKA_PROTOCOL",
                        "sasl-plaintext",
                        "TAKHIN_OIDC_ISSUER",
                        provider.issuer(),
                        "TAKHIN_OIDC_AUDIENCE",
                        FakeProvider.AUDIENCE,
                        "TAKHIN_OIDC_GROUPS_CLAIM",
                        "groups"));
        for (var command : List.of(
                "topic create orders -p 1",
                "topic create payroll -p 1",
                "acl allow Group:shop read orders",
                "acl allow oidc:app read,write payroll",
                "acl allow oidc:app read app --type group")) {
            asRoot(command.split(" "));
        }
        asRoot("security", "enable", "--yes");
    }

    @AfterEach
    void restore() {
        provider.lifetime(Duration.ofHours(1));
    }

    @AfterAll
    static void stop() {
        node.terminate(1);
        node.close();
    }

    private static CliRun cli() {
        Clients clients = Connections::open;
        return new CliRun(clients).inRealTime().env("HOME", home.toString());
    }

    private static String asRoot(String... words) {
        return succeed(CliNodes.root(home.resolve("data")), words);
    }

    private static String succeed(String... words) {
        return succeed(cli(), words);
    }

    private static String succeed(CliRun cli, String... words) {
        assertEquals(ExitCode.OK, cli.run(words), cli::err);
        return cli.out();
    }

    private static String fail(ExitCode expected, String... words) {
        var cli = cli();
        assertEquals(expected, cli.run(words), cli::err);
        return cli.err();
    }

    private static void context(String name, String... options) {
        succeed(Stream.concat(Stream.of("context", "add", name, "--bootstrap", node.admin(1)), Stream.of(options))
                .toArray(String[]::new));
    }

    private static void client(String name, String secret, String... options) throws IOException {
        var login = Stream.of(
                "--issuer", provider.issuer(), "--client-id", "app", "--client-secret-file", file(name, secret));
        context(name, Stream.concat(login, Stream.of(options)).toArray(String[]::new));
    }

    private static String file(String name, String content) throws IOException {
        var file = Files.writeString(home.resolve(name), content + "\n");
        return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"))
                .toString();
    }

    private static String topics(String context) {
        return succeed("topic", "list", "-o", "name", "--context", context);
    }

    @Test
    void usesATokenFromAFileACommandOrClientCredentials() throws IOException {
        // When
        var token = file("token", provider.token("alice", "shop"));
        context("file", "--token-file", token);
        context("command", "--token-command", "cat '" + token + "'");
        client("client", FakeProvider.SECRET);

        // Then
        assertEquals("orders\n", topics("file"));
        assertEquals("orders\n", topics("command"));
        assertEquals("payroll\n", topics("client"));
        assertTrue(succeed("context", "show", "client").contains(provider.issuer()));
        assertFalse(
                Files.readString(home.resolve(".config/takhin/contexts.yaml")).contains(FakeProvider.SECRET));
    }

    @Test
    void requestsTheScopesAndTheAudienceOfTheContext() throws IOException {
        // Given
        client("scoped", FakeProvider.SECRET, "--scope", "a b", "--audience", "api://takhin");

        // When
        topics("scoped");

        // Then
        assertEquals(
                List.of("audience=api%3A%2F%2Ftakhin", "grant_type=client_credentials", "scope=a+b"),
                provider.lastGrant());
    }

    @Test
    void saysWhyItHasNoToken() throws IOException {
        // Given
        context("failing", "--token-command", "exit 3");
        client("guessing", "guess");
        context(
                "stranger",
                "--token-file",
                file(
                        "stranger",
                        FakeProvider.signed("first", provider.claims("app").replace("\"takhin\"", "\"billing\""))));

        // When, Then
        Map.of("failing", "token command exited with 3", "guessing", "invalid_client", "stranger", "audience")
                .forEach((context, reason) -> {
                    var error = fail(ExitCode.UNAUTHORIZED, "topic", "list", "--context", context);
                    assertTrue(error.contains(reason), error);
                });
        fail(ExitCode.REFUSED, "login", "ops", "--context", "failing");
        fail(ExitCode.USAGE, "context", "add", "a", "--bootstrap", "a:1", "--token-file", "a", "--token-command", "b");
        fail(
                ExitCode.USAGE,
                "context",
                "add",
                "a",
                "--bootstrap",
                "a:1",
                "--issuer",
                "http://id.example",
                "--client-id",
                "a",
                "--client-secret-file",
                "b");
    }

    @Test
    void revokesTheTokenOfTheLoginThatAnotherOneReplaces() throws IOException {
        // Given

        var password = file("password", "correct horse");
        for (var user : List.of("joe", "ann")) {
            asRoot("user", "create", user, "--password-file", password);
        }

        // When
        for (var user : List.of("joe", "joe", "ann")) {
            succeed("login", user, "--yes", "--password-file", password, "--bootstrap", node.admin(1));
        }

        // Then: a hash is compared although the cluster is known
        fail(
                ExitCode.REFUSED,
                "login",
                "joe",
                "--ca-hash",
                "00",
                "--password-file",
                password,
                "--bootstrap",
                node.admin(1));
        assertEquals(1, asRoot("token", "list", "-o", "name").lines().count());
        assertEquals("logged out ann\n", succeed("logout", "--bootstrap", node.admin(1)));
        assertEquals("", asRoot("token", "list", "-o", "name"));
    }

    @Test
    void producesAndConsumesForLongerThanATokenIsValid() throws Exception {
        // Given
        provider.lifetime(Duration.ofSeconds(8));
        client("brief", FakeProvider.SECRET);
        var started = new ArrayList<Process>();
        try {
            var producer = launch(started, "produce", "payroll");
            var readers = List.of(
                    launch(started, "consume", "payroll", "--from", "start").inputReader(),
                    launch(started, "consume", "payroll", "--group", "app").inputReader());

            // When, Then: each record arrives once
            long endNs = Long.MAX_VALUE;
            try (OutputStream records = producer.getOutputStream()) {
                for (int number = 0; System.nanoTime() < endNs; number++) {
                    records.write((number + "\n").getBytes(StandardCharsets.UTF_8));
                    records.flush();
                    for (var reader : readers) {
                        assertEquals("" + number, reader.readLine());
                    }
                    endNs = Math.min(endNs, System.nanoTime() + TimeUnit.SECONDS.toNanos(25));
                    Pause.of(Duration.ofMillis(50));
                }
            }
            assertEquals(0, producer.waitFor());
        } finally {
            started.forEach(Process::destroyForcibly);
        }
    }

    private static Process launch(List<Process> started, String... words) throws IOException {
        var builder =
                new ProcessBuilder(ProgramCommand.of(List.of(words))).redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().put("XDG_CONFIG_HOME", home.resolve(".config").toString());
        builder.environment().put("XDG_CACHE_HOME", home.toString());
        builder.environment().put("TAKHIN_CONTEXT", "brief");
        started.add(builder.start());
        return started.getLast();
    }
}
