package io.takhin.cli.earlier;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.ProgramCommand;
import io.takhin.cli.fake.Tool;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.resilience.PreviousRelease;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Follows the steps that move the data of a37c4adc4, whose directories this build refuses, with that very program. */
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class EarlierBuildIT {

    private static final String GUIDE = "docs/guides/earlier-builds.md";
    private static final Pattern QUOTED = Pattern.compile("\"(takhin [^\"]+)\"");
    private static final Pattern BLOCK = Pattern.compile("```bash\n(.*?)```", Pattern.DOTALL);

    private static final Map<String, String> SETTINGS = Map.of(
            "TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext",
            "TAKHIN_RAFT_DATA_GROUPS", "1",
            "TAKHIN_GROUPS_OFFSETS_PARTITIONS", "2",
            "TAKHIN_GROUPS_SHARE_STATE_PARTITIONS", "2",
            "TAKHIN_TRANSACTIONS_PARTITIONS", "2");

    @TempDir
    private Path directory;

    private final ProcessCluster old = new ProcessCluster(CliNodes.SERVE);
    private final ProcessCluster moved = new ProcessCluster(CliNodes.SERVE);
    private List<String> oldProgram;

    @BeforeEach
    void prepare() throws IOException, InterruptedException {
        oldProgram = PreviousRelease.program("a37c4adc4");
        old.environment(SETTINGS);
        old.set("TAKHIN_TOPICS_CONFIGS", Workload.TOPIC_DEFAULTS);
        old.useDirectory(1, directory.resolve("old"));
        moved.environment(SETTINGS);
        moved.useDirectory(1, directory.resolve("new"));
        install("takhin-old", oldProgram, old);
        install("takhin", ProgramCommand.of(List.of()), moved);
    }

    @AfterEach
    void stop() {
        old.close();
        moved.close();
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movesEverythingByTheBackupThatTheRefusalNames(boolean standalone) throws Exception {
        // Given
        var before = startFilled(standalone);
        old.terminate(1);
        var files = Moved.files(old.data(1));
        old.launch(1, flags(standalone));
        assertEquals(ExitCode.REFUSED.code(), old.exit(1));
        assertEquals(files, Moved.files(old.data(1)));
        var refusal = old.logOfRun(1);
        var commands =
                QUOTED.matcher(refusal).results().map(found -> found.group(1)).toList();
        assertEquals(3, commands.size(), refusal);
        assertTrue(refusal.contains(GUIDE), refusal);
        var create = commands.get(0).replace("takhin", "takhin-old");
        var restore = commands.get(1);
        assertEquals(List.of(create + "\n", restore + "\n"), guide().subList(0, 2));
        assertTrue(guide().get(3).contains(commands.get(2)), refusal);

        // When
        startOld(standalone);
        shell(create);
        var wrongProgram = CliNodes.root(old.data(1));
        var wrong = wrongProgram.run("backup", "create", directory + "/wrong.zip");
        old.kill(1);
        shell(restore.replace("DIRECTORY", moved.data(1).toString()).replace("HOST:PORT", moved.raft(1)));
        moved.start(1);
        moved.awaitReady(1);

        // Then
        assertEquals(Moved.expected(before), ClientView.of(Workload.login(moved.kafka(1), "ops")));
        Moved.assertProtected(moved, 1);

        // This build would have left the topic defaults out of its backup of the old node.
        assertEquals(ExitCode.REFUSED, wrong, wrongProgram::err);
        assertTrue(wrongProgram.err().contains("with the same build as the node"), wrongProgram::err);
        assertFalse(Files.exists(directory.resolve("wrong.zip")));
    }

    @Tag("soak")
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void movesByTheMirrorOfTheGuide(boolean standalone) throws Exception {
        // Given
        var before = startFilled(standalone);
        moved.set(
                "TAKHIN_TOPICS_CONFIGS",
                "retention.ms=-1,max.message.bytes=2000000,segment.ms=172800000,min.insync.replicas=2");
        moved.startVoters(1);
        var properties = new StringBuilder();
        Workload.login(old.kafka(1), "ops").forEach((name, value) -> properties.append(name + "=" + value + "\n"));
        Files.writeString(directory.resolve("kafka.properties"), properties);
        var steps = guide().subList(2, 5);

        // When
        shell(steps.get(0));
        var access = directory.resolve("access.yaml");
        Files.writeString(
                access,
                Files.readString(access)
                        .replaceAll("(?m)^( *)- name: \"?(ops|shop)\"?$", "$0\n$1  passwordFile: $2.password"));
        shell(steps.get(1).replace("HOST:PORT", old.kafka(1)) + steps.get(2));

        // Then
        var after = ClientView.of(Workload.login(moved.kafka(1), "ops"));
        assertEquals(mirrored(Moved.expected(before)), mirrored(after));
    }

    /** Omits the ids of topics, which change, and the configs that the guide tells operators to set again. */
    private static List<String> mirrored(List<String> view) {
        return view.stream()
                .filter(line -> !line.startsWith("topic-id ") && !line.startsWith("group-config "))
                .filter(line -> !line.endsWith(" errors.deadletterqueue.group.enable=true"))
                .toList();
    }

    /** Starts the old node with permissions and the workload, and returns its view. */
    private List<String> startFilled(boolean standalone) throws IOException, InterruptedException, ExecutionException {
        startOld(standalone);
        for (var user : List.of("ops", "shop")) {
            var file = Files.writeString(directory.resolve(user + ".password"), user + "-password\n");
            Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        }
        shell("""
            takhin-old batch - <<END
            user create ops --super --password-file ops.password
            security enable --yes
            END
            """);
        Workload.fill(Workload.login(old.kafka(1), "ops"));
        Workload.requestDeadLetters(Workload.login(old.kafka(1), "shop"));
        var view = ClientView.of(Workload.login(old.kafka(1), "ops"));
        assertEquals(
                List.of(
                        "acl",
                        "group-config",
                        "group-offset",
                        "partition",
                        "quota",
                        "record",
                        "share-offset",
                        "topic-config",
                        "topic-id",
                        "user"),
                view.stream().map(line -> line.split(" ", 2)[0]).distinct().toList());
        return view;
    }

    private void startOld(boolean standalone) {
        old.launch(1, Stream.concat(oldProgram.stream(), Stream.of("serve")).toList(), flags(standalone));
        old.awaitReady(1);
    }

    private List<String> flags(boolean standalone) {
        var flags = new ArrayList<>(
                List.of("--data-dir", old.data(1).toString(), "--kafka", old.kafka(1), "--admin", old.admin(1)));
        if (!standalone) {
            flags.addAll(List.of("--id", "1", "--raft", old.raft(1), "--initial-voters", "1@" + old.raft(1)));
        }
        return flags;
    }

    /** The blocks of commands in the guide. */
    private static List<String> guide() throws IOException {
        return BLOCK.matcher(Files.readString(Clone.file(GUIDE)))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** Creates a command that runs a program for the first node of a cluster. */
    private void install(String name, List<String> program, ProcessCluster cluster) throws IOException {
        var script = Files.writeString(
                directory.resolve(name),
                "#!/bin/sh\nTAKHIN_BOOTSTRAP='" + cluster.data(1).resolve("admin.sock") + "' exec '"
                        + String.join("' '", program) + "' \"$@\"\n");
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    }

    private void shell(String commands) throws IOException, InterruptedException {
        var result = new Tool("bash", "-euo", "pipefail", "-c", "cd; PATH=$HOME:$PATH\n" + commands)
                .home(directory)
                .deadline(4, TimeUnit.MINUTES)
                .run("");
        System.out.println(result.out() + result.err());
        assertEquals(0, result.code(), () -> commands + result.out() + result.err());
    }
}
