package io.takhin.cli.debug;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliRun;
import io.takhin.cli.fake.FakeCluster;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DebugBundleTest {

    private static final String BASE = "takhin-bundle-20260131-120000/";

    @TempDir
    private Path directory;

    private static Map<String, String> read(Path archive) throws IOException {
        var files = new LinkedHashMap<String, String>();
        try (var in = new ZipInputStream(Files.newInputStream(archive))) {
            for (var entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(entry.getName(), new String(in.readAllBytes(), StandardCharsets.UTF_8));
            }
        }
        return files;
    }

    @Test
    void collectsFromEveryNodeAndNotesTheOneThatIsDown() throws IOException {
        // Given
        var cli = new CliRun(new FakeCluster());
        var archive = directory.resolve("bundle.zip");

        // When
        var code = cli.run("debug", "bundle", "--file", archive.toString());

        // Then
        assertEquals(ExitCode.OK, code, cli.err());
        var files = read(archive);
        assertEquals(
                List.of(
                        BASE + "README.txt",
                        BASE + "client.txt",
                        BASE + "cluster.json",
                        BASE + "topics-missing.txt",
                        BASE + "mirrors.json",
                        BASE + "node-1/health.json",
                        BASE + "node-1/metrics.json",
                        BASE + "node-1/config.yaml",
                        BASE + "node-1/__log.txt",
                        BASE + "node-2/health.json",
                        BASE + "node-2/metrics.json",
                        BASE + "node-2/config.yaml",
                        BASE + "node-2/__log.txt",
                        BASE + "node-3/UNREACHABLE.txt"),
                List.copyOf(files.keySet()));
        assertEquals(
                "node 3 at 10.0.0.3:7070 gave no answer: connection refused\n",
                files.get(BASE + "node-3/UNREACHABLE.txt"));
        assertTrue(cli.err().startsWith("node 3 at 10.0.0.3:7070 is not included: connection refused\n"), cli.err());
    }

    @Test
    void takesSecretsOutAlsoOfWhatNodesSend() throws IOException {
        // Given
        var cli = new CliRun(new FakeCluster())
                .env("TAKHIN_SASL_PASSWORD", "correct, horse hunter3")
                .env("TAKHIN_SCHEMA_REGISTRY_LOGIN", "joe:hunter4");
        var archive = directory.resolve("bundle.zip");

        // When
        cli.run("debug", "bundle", "--file", archive.toString());

        // Then
        var files = read(archive);
        assertEquals("ready\npassword=(redacted)\n", files.get(BASE + "node-1/__log.txt"));
        assertTrue(files.get(BASE + "client.txt").contains("TAKHIN_SASL_PASSWORD=(redacted)\n"));
        assertFalse(files.values().stream().anyMatch(text -> text.contains("hunter")));
    }

    @Test
    void hasTheHealthOfANodeThatDoesNotSendItsLog() throws IOException {
        // Given
        var cluster = new FakeCluster();
        cluster.second.fail(AdminMethods.DEBUG_DUMP, AdminError.of(ErrorCode.NO_LEADER, "this node is starting"));
        cluster.second.call(AdminMethods.DEBUG_DUMP, new DebugDump.Request(), Duration.ZERO);
        var archive = directory.resolve("bundle.zip");

        // When
        new CliRun(cluster).run("debug", "bundle", "--file", archive.toString());

        // Then
        var files = read(archive);
        assertTrue(files.containsKey(BASE + "node-2/health.json"), files.keySet()::toString);
        assertTrue(files.get(BASE + "node-2/log-missing.txt").startsWith("this node is starting\n"));
    }

    @Test
    void listsTheFilesBeforeItWritesOneThatOnlyTheOwnerReads() throws IOException {
        // Given
        var cli = new CliRun(new FakeCluster());
        var archive = directory.resolve("bundle.zip");

        // When
        cli.run("debug", "bundle", "--file", archive.toString());

        // Then
        assertTrue(cli.err().contains("\nwriting 14 files to " + archive + ":\n  " + BASE + "README.txt  "), cli.err());
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(archive)));
        try (var files = Files.list(directory)) {
            assertEquals(List.of(archive), files.toList());
        }
    }

    @Test
    void onlyListsThemInADryRun() throws IOException {
        // Given
        var cli = new CliRun(new FakeCluster());
        var archive = directory.resolve("bundle.zip");

        // When
        var code = cli.run("debug", "bundle", "--dry-run", "--file", archive.toString());

        // Then
        assertEquals(ExitCode.OK, code);
        assertTrue(cli.out().contains(BASE + "node-1/metrics.json"), cli.out());
        assertTrue(cli.out().endsWith("dry run: " + archive + " is not written\n"), cli.out());
        assertFalse(Files.exists(archive));
    }

    @Test
    void leavesAFileThatIsThereAsItIs() throws IOException {
        // Given
        var archive = Files.writeString(directory.resolve("bundle.zip"), "precious");
        var cli = new CliRun(new FakeCluster());

        // When
        var code = cli.run("debug", "bundle", "--file", archive.toString());

        // Then
        assertEquals(ExitCode.CONFLICT, code);
        assertEquals("precious", Files.readString(archive));
    }
}
