package io.takhin.cli.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeAdminClient;
import io.takhin.cli.fake.FakeCluster;
import io.takhin.cli.fake.Golden;
import io.takhin.cli.fake.Replies;
import io.takhin.cli.user.Context;
import io.takhin.cli.user.ContextFile;
import io.takhin.cli.user.Contexts;
import io.takhin.cli.user.UserDirectories;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.member.NodeConfig;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConfigCommandsTest {

    private static final String FILE = "src/test/resources/config/takhin.yaml";

    @TempDir
    private Path home;

    @ParameterizedTest
    @ValueSource(strings = {"table", "wide", "json", "jsonl", "yaml", "name"})
    void printsItsFindingsInThisForm(String form) throws IOException {
        // Given
        var cli = cli();

        // When
        var code = cli.run("config", "validate", FILE, "-o", form);

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        Golden.assertSame("config/validate." + form, cli.out());
    }

    @ParameterizedTest
    @ValueSource(strings = {"table", "wide", "json", "jsonl", "yaml", "name"})
    void printsEveryValueInThisForm(String form) throws IOException {
        // Given
        var cli = cli();

        // When
        var code = cli.run("config", "explain", "-o", form);

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        assertTrue(cli.out().contains("--bootstrap") && cli.out().contains("node.dataDir"), cli.out());
    }

    private static NodeConfig.Reply settingsOf(String id) {
        return new NodeConfig.Reply(id, List.of(new NodeConfig.Setting("node.rack", "r" + id, "takhin.yaml:3")));
    }

    @Test
    void showsTheSettingsOfTheNamedNodeAndNeverThoseOfAnother() {
        // Given
        var cluster = new FakeCluster();
        cluster.first.answer(AdminMethods.NODE_CONFIG, settingsOf("2"));
        cluster.second.answer(AdminMethods.NODE_CONFIG, settingsOf("2"));
        var cli = new CliRun(cluster);

        // When, Then
        assertEquals(ExitCode.OK, cli.run("config", "explain", "--node", "2"), cli.err());
        assertTrue(cli.out().replaceAll(" +", " ").contains("node.rack r2 takhin.yaml:3"), cli.out());
        assertEquals(ExitCode.REFUSED, cli.run("config", "explain", "--node", "1"));
        assertEquals(ExitCode.NOT_FOUND, cli.run("config", "explain", "--node", "9"));
        assertEquals(ExitCode.USAGE, cli.run("config", "explain", "--node", "2", "--dev"));
    }

    @Test
    void namesTheReleaseOfANodeThatCannotShowItsSettings() {
        // Given
        var cluster = new FakeCluster();
        cluster.second.fail(AdminMethods.NODE_CONFIG, AdminError.of(ErrorCode.NOT_FOUND, "unknown path"));
        var cli = new CliRun(cluster);

        // When
        var code = cli.run("config", "explain", "--node", "2");

        // Then
        assertEquals(ExitCode.REFUSED, code);
        assertTrue(cli.err().contains("node 2 (0.2.0)"), cli.err());
    }

    @Test
    void doesNotBlameTheReleaseOfANodeThatIsDown() {
        // Given
        var cluster = new FakeCluster("");
        cluster.first.fail(AdminMethods.NODE_CONFIG.at("3"), AdminError.of(ErrorCode.NOT_FOUND, "unknown path"));

        // When, Then
        assertEquals(ExitCode.UNREACHABLE, new CliRun(cluster).run("config", "explain", "--node", "3"));
    }

    @Test
    void refusesToExplainInvalidTopicConfigs() throws IOException {
        // Given
        var file = Files.writeString(home.resolve("bad.yaml"), "topics:\n  configs:\n    retention.ms: soon\n");
        var cli = cli();

        // When
        var code = cli.run("config", "explain", "--config", file.toString());

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertTrue(cli.err().contains("topics.configs: ") && cli.err().contains("retention.ms"), cli.err());
    }

    @Test
    void saysOfEachValueWhereItComesFrom() {
        // Given
        ContextFile.of(new UserDirectories(Map.of("HOME", home.toString())))
                .write(Contexts.NONE.with(new Context("prod", "db1:7070", true)).using("prod"));
        var cli = cli().env("TAKHIN_TIMEOUT", "5s").env("TAKHIN_KAFKA_LISTEN", "127.0.0.1:1");

        // When
        cli.run("config", "explain", "--config", FILE, "--id", "9", "--insecure", "--color", "never");

        // Then
        var rows = cli.out().lines().map(line -> line.replaceAll(" +", " ")).toList();
        assertTrue(rows.contains("--bootstrap db1:7070 context prod"), cli.out());
        assertTrue(rows.contains("--context prod takhin context use"), cli.out());
        assertTrue(rows.contains("--timeout 5s TAKHIN_TIMEOUT"), cli.out());
        assertTrue(rows.contains("--color never --color"), cli.out());
        assertTrue(rows.contains("--output table default"), cli.out());
        assertTrue(rows.contains("node.id 9 --id"), cli.out());
        assertTrue(rows.contains("security.insecure true --insecure"), cli.out());
        assertTrue(rows.contains("kafka.listen 127.0.0.1:1 TAKHIN_KAFKA_LISTEN"), cli.out());
        assertTrue(rows.contains("kafka.advertised log7.example.com:9092 " + FILE + ":5"), cli.out());
        assertTrue(rows.contains("node.dataDir /var/lib/takhin default"), cli.out());
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kafka: {advertised: host}|kafka.advertised",
                "kafka: {advertised: '0.0.0.0:9092'}|kafka.advertised",
                "kafka: {advertised: '::1:9092'}|kafka.advertised",
                "kafka: {listen: '0.0.0.0:9092'}|kafka.advertised",
                "kafka: {protocol: ssl, tlsKeyFile: k.pem}|kafka.tlsCertificateFile",
                "security: {tlsKeyFile: k.pem}|security.tlsCertificateFile",
                "kafka: {listen: 'localhost:7070'}, admin: {listen: 'localhost:7070'}|admin.listen",
                "raft: {enabled: true, initialVoters: ['1@a']}|raft.initialVoters",
                "raft: {enabled: true, initialVoters: ['2@127.0.0.1:7']}|does not include this node",
                "topics: {configs: {no.such: 1}}|no.such",
                "topics: {configs: {retention.ms: week}}|retention.ms",
                "kafka: {maxRequestBytes: 4MiB, maxOtherRequestBytes: 8MiB}|kafka.maxOtherRequestBytes",
                "groups: {minSessionTimeout: 1h, maxSessionTimeout: 1m}|groups.minSessionTimeout"
            })
    void refusesWhatServeRefuses(String yaml, String problem, @TempDir Path directory) throws IOException {
        // Given
        var file = Files.writeString(directory.resolve("takhin.yaml"), "{" + yaml + "}");

        // When
        var cli = new CliRun(Replies.topics());
        var code = cli.run("config", "validate", file.toString());

        // Then
        assertEquals(ExitCode.USAGE, code, cli.out());
        assertTrue(cli.err().contains(problem), cli.err());
    }

    @Test
    void reportsEveryProblemOfAFileAtOnce() {
        // Given
        var cli = cli();

        // When
        var code = cli.run("config", "validate", "src/test/resources/config/wrong.yaml");

        // Then
        assertEquals(ExitCode.USAGE, code);
        assertEquals(
                "takhin: 2 problems in the configuration: kafka.lisen: unknown key, did you mean kafka.listen?"
                        + " (src/test/resources/config/wrong.yaml:4); node.id: \"seven\" is not an integer"
                        + " (src/test/resources/config/wrong.yaml:2); list the keys with: takhin config schema\n",
                cli.err());
    }

    @Test
    void printsTheSchemaThatIsCheckedIn() throws IOException {
        // Given
        var cli = cli();

        // When
        cli.run("config", "schema");

        // Then
        assertEquals(Files.readString(Path.of("..", "docs", "takhin.schema.json")), cli.out());
    }

    private CliRun cli() {
        return new CliRun(new FakeAdminClient()).env("HOME", home.toString());
    }
}
