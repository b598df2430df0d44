package io.takhin.cli.archive;

import static io.takhin.cli.archive.Node.STANDALONE;
import static io.takhin.cli.archive.Nodes.eventually;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The cases of {@link ArchiveIT}, for the archive in the working directory. They have a process of their own, so that
 * the clients have the same clock as the nodes.
 */
final class ArchiveCheck {

    enum Case {
        DIRECTORIES,
        BACKUPS,
        EXPIRED
    }

    private final Nodes nodes;
    private final Receiver receiver;
    private final Manifest manifest;
    private final List<Node> all;
    private final Node first;
    private final Node lagging;

    private ArchiveCheck(Nodes nodes, Receiver receiver, Manifest manifest) {
        this.nodes = nodes;
        this.receiver = receiver;
        this.manifest = manifest;
        this.all =
                Stream.concat(manifest.nodes().stream(), Stream.of(STANDALONE)).toList();
        this.first = manifest.nodes().getFirst();
        this.lagging = manifest.nodes().getLast();
    }

    /** The arguments are a {@link Case} and the command {@code takhin serve}. */
    public static void main(String[] arguments) {
        int code = 1;
        try (var nodes = new Nodes(List.of(arguments).subList(1, arguments.length));
                var receiver = new Receiver()) {
            var check = new ArchiveCheck(nodes, receiver, Manifest.read(Path.of("")));
            check.moveContexts();
            switch (Case.valueOf(arguments[0])) {
                case DIRECTORIES -> check.directories();
                case BACKUPS -> check.backups();
                case EXPIRED -> check.expired();
            }
            code = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.err);
        }
        System.exit(code);
    }

    /** Contexts name files by their absolute paths. Nothing else in the archive is edited. */
    private void moveContexts() throws IOException {
        var file = Path.of("home/.config/takhin/contexts.yaml");
        var here = Path.of("").toAbsolutePath().toString();
        Files.writeString(file, Files.readString(file).replace(manifest.directory(), here));
    }

    private void directories() throws Exception {
        startAndCompare(first);
        for (var node : List.of(first, STANDALONE)) {
            Takhin.on(node, "webhook test ops");
            var export = UserFiles.export(node.isMember() ? "cluster" : "standalone");
            var applied = Takhin.json(node, "apply --prune -f " + export);
            assertFalse(applied.required("changed").asBoolean(), applied::toString);
        }
        receiver.await("\"test\"");

        nodes.stop(first);
        nodes.stop(STANDALONE);
        nodes.kill(manifest.nodes().subList(1, manifest.nodes().size()));
        startAndCompare(lagging);

        new NewWrites(first, View.recorded("cluster"), manifest.cluster()).check();
        new NewWrites(STANDALONE, View.recorded("standalone"), manifest.standalone()).check();
        mirrorContinues();
        Takhin.on(first, "cluster verify");
        Takhin.on(STANDALONE, "cluster verify");
        backupContinues();
        all.forEach(node -> eventually(node.name() + " is healthy", () -> Takhin.on(node, "health")));
    }

    /** Clients then read the replicas of this member. */
    private void startAndCompare(Node leader) throws Exception {
        nodes.startAll(all);
        Takhin.on(leader, "wait in-sync");
        eventually(leader.name() + " leads", () -> Takhin.on(leader, "leader transfer " + leader.id()));
        assertShows("cluster", leader);
        assertShows("standalone", STANDALONE);
    }

    private static void assertShows(String view, Node node) throws Exception {
        assertEquals("", String.join("\n", View.differences(view, node)), node.name() + " differs from " + view);
    }

    private void mirrorContinues() {
        Takhin.on(STANDALONE, "produce mirrored", "new\n");
        eventually("the mirror copies a new record", () -> {
            assertEquals("new\n", Takhin.on(first, "consume mirrored --to end --grep new"));
        });
    }

    private void backupContinues() {
        // A deletion waits for a restore point.
        Takhin.on(first, "topic delete new");
        eventually("the backup has the new topic", () -> {
            var backup = Takhin.parse(Takhin.run("backup list " + Backup.ENCRYPTED.arguments() + " --topics -o json"));
            assertEquals(1, backup.required("clusters").size(), "timelines");
            assertTrue(backup.findValuesAsString("name").contains("new"), backup::toString);
        });
        Takhin.run("backup verify " + Backup.ENCRYPTED.arguments());
    }

    private void backups() throws Exception {
        for (var backup : Backup.values()) {
            Takhin.run("backup verify " + backup.arguments());
        }
        var restored = Backup.restoreAll(nodes);
        for (var node : restored) {
            assertShows(node.name(), node);
        }
        noticesLosses(restored.getFirst());
        for (var node : restored) {
            new NewWrites(node, View.recorded(node.name()), manifest.cluster()).check();
        }
    }

    /** Tests the test: the comparison names one lost record and one lost ACL. */
    private static void noticesLosses(Node node) throws Exception {
        Takhin.on(node, "topic trim orders -p 2 --to 1");
        Takhin.on(node, "acl allow user-1 describe round-1 --remove");
        var differences = String.join("\n", View.differences(node.name(), node));
        for (var path : List.of("/kafka/all records of orders-2/0:", "/kafka/acls/", "/commands/acl list/")) {
            assertTrue(differences.contains(path), differences);
        }
    }

    /** The certificates of the nodes, the login, the tokens and all limited retentions have expired. */
    private void expired() throws Exception {
        nodes.startAll(all);
        Takhin.on(first, "wait in-sync");
        var refused = assertThrows(AssertionError.class, () -> Takhin.run("user list --context production"));
        assertTrue(refused.getMessage().contains("exited with 8"), refused::getMessage);
        UserFiles.logInAgain();
        Takhin.run("user list --context production");
        for (var node : List.of(first, STANDALONE)) {
            eventually("retention has run", () -> assertEquals("", Takhin.on(node, "consume events --to end")));
            var recorded =
                    View.recorded(node.isMember() ? "cluster" : "standalone").required("kafka");
            JsonNode shown = Takhin.JSON.valueToTree(KafkaView.of(node));
            var unlimited = recorded.required("topic configs").properties().stream()
                    .filter(topic -> topic.getValue().toString().contains("\"retention.ms=-1\""))
                    .map(topic -> "all records of " + topic.getKey() + "-")
                    .toList();
            assertTrue(unlimited.contains("all records of orders-"), unlimited::toString);
            recorded.properties().stream()
                    .filter(answer -> unlimited.stream().anyMatch(answer.getKey()::startsWith))
                    .forEach(answer -> assertEquals(
                            List.of(),
                            Comparison.differences(answer.getValue(), shown.path(answer.getKey())),
                            answer.getKey()));
            var now = Instant.now() + "\n";
            Takhin.on(node, "produce empty", now);
            assertEquals(now, Takhin.on(node, "consume empty --to end"));
            Takhin.on(node, "cluster verify");
        }
    }
}
