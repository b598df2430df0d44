package io.takhin.cli.archive;

import static io.takhin.cli.archive.Node.STANDALONE;
import static io.takhin.cli.archive.Node.member;
import static io.takhin.cli.archive.Nodes.eventually;
import static io.takhin.cli.archive.Nodes.require;
import static io.takhin.cli.archive.Nodes.requireEqual;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * Makes an archive in the working directory, with the program on the class path. It fails if a step of the history has
 * not had its effect. {@code archives/make.sh} runs it.
 */
final class ArchiveMaker {

    /** The only founder that remains. */
    private static final Node SURVIVOR = member(1);

    private static final Node LAGGING = member(6);
    private static final List<Node> MEMBERS = List.of(SURVIVOR, member(5), LAGGING);

    /** Matches a producer in a view. Those of mirrored records have 19 digits, and were not given out here. */
    private static final Pattern PRODUCER_ID = Pattern.compile("\"id (\\d{1,18}) epoch");

    private final Nodes nodes;
    private final Receiver receiver;
    private final List<String> streams;

    private ArchiveMaker(Nodes nodes, Receiver receiver, List<String> streams) {
        this.nodes = nodes;
        this.receiver = receiver;
        this.streams = streams;
    }

    /** The arguments are the command {@code takhin serve}, {@code --}, and the command of the Streams application. */
    public static void main(String[] arguments) {
        var words = List.of(arguments);
        int separator = words.indexOf("--");
        int code = 1;
        try (var nodes = new Nodes(words.subList(0, separator));
                var receiver = new Receiver()) {
            new ArchiveMaker(nodes, receiver, words.subList(separator + 1, words.size())).make();
            code = 0;
        } catch (Exception | AssertionError e) {
            e.printStackTrace(System.err);
        }
        // The clients that were left open have threads.
        System.exit(code);
    }

    private void make() throws Exception {
        fillStandalone();
        found();
        split();
        replace();
        recover();
        finish();
    }

    private static void log(String step) {
        System.err.println(Instant.now() + " " + step);
    }

    private static String run(String line) {
        return Takhin.on(SURVIVOR, line);
    }

    private void fill(Node node) throws Exception {
        new Contents(node).create();
        new GroupContents(node).create();
        round(node, 1);
        new GroupContents(node).runStreams(streams);
    }

    private static int round(Node node, int number) {
        int schemaId = new Contents(node).round(number);
        new GroupContents(node).round(number);
        return schemaId;
    }

    private void fillStandalone() throws Exception {
        log("filling the standalone node");
        UserFiles.writeConfig(STANDALONE);
        nodes.startAll(List.of(STANDALONE));
        fill(STANDALONE);
        Takhin.on(STANDALONE, "topic create mirrored promoted -p 2 -c retention.ms=-1");
        for (var topic : List.of("mirrored", "promoted")) {
            Takhin.on(STANDALONE, "produce " + topic, Contents.lines(topic, 20));
        }
        Takhin.on(STANDALONE, "group seek readers --to end -t mirrored");
        nodes.stop(STANDALONE);
        nodes.startAll(List.of(STANDALONE));
    }

    private void found() throws Exception {
        log("founding the cluster");
        UserFiles.writeSecret("cluster.pem", Takhin.run("security new-cluster"));
        UserFiles.writeBackupKey();
        Files.createDirectories(Path.of("encrypted"));
        var founders = List.of(SURVIVOR, member(2), member(3));
        var voters =
                founders.stream().map(node -> node.id() + "@" + node.raft()).collect(Collectors.joining(","));
        for (var node : founders) {
            UserFiles.writeConfig(node);
            nodes.start(node, "--initial-voters", voters, "--cluster-key-file", "secrets/cluster.pem");
        }
        founders.forEach(nodes::awaitReady);
        fill(SURVIVOR);
        var properties = new StringBuilder();
        new Clients(STANDALONE).login().forEach((name, value) -> properties.append(name + "=" + value + "\n"));
        UserFiles.writeSecret("source.properties", properties.toString());
        run("mirror create old --topics mirrored|promoted --groups readers --client-config secrets/source.properties"
                + " --from " + STANDALONE.kafka());
        eventually("the mirror has caught up", () -> {
            requireEqual(40L, run("consume mirrored promoted --to end").lines().count(), "mirrored records");
            requireEqual("0", run("group lag readers -o name").strip(), "the lag of the mirrored consumer group");
            run("mirror status old");
        });
        run("mirror promote old promoted");
        Takhin.on(SURVIVOR, "produce promoted", Contents.lines("after the promotion", 3));
    }

    private void split() {
        log("splitting a data group");
        requireEqual(2L, dataGroups(), "data groups");
        run("cluster balance --data-groups 3");
        eventually("partitions have moved to a third data group", () -> requireEqual(3L, dataGroups(), "data groups"));
    }

    private static long dataGroups() {
        return run("topic list --internal -o name")
                .lines()
                .flatMap(topic -> Takhin.json(SURVIVOR, "topic describe " + topic).findValuesAsString("group").stream())
                .distinct()
                .count();
    }

    private void replace() throws IOException {
        log("replacing node 3 by node 4");
        run("snapshot create");
        join(member(4));
        run("remove-server 3");
        requireEqual(0, nodes.awaitExit(member(3)), "the exit code of the removed node");
        requireMembers("1 2 4");
        round(SURVIVOR, 2);
        run("wait in-sync");
    }

    private void recover() throws IOException {
        log("losing nodes 2 and 4 with records, and recovering");
        nodes.kill(List.of(SURVIVOR));
        Takhin.on(member(2), "produce orders -p 1", Contents.lines("lost", 5));
        awaitRestorePoint(member(2));
        nodes.kill(List.of(member(2), member(4)));
        nodes.start(SURVIVOR);
        eventually("the survivor plans a recovery", () -> run("recover --dry-run"));
        run("recover --lost 2,4");
        nodes.awaitReady(SURVIVOR);
        requireMembers("1");
        require(Files.exists(SURVIVOR.data().resolve("before-recovery-1")), "the metadata was not recovered");
        require(!run("consume orders --to end").contains("lost"), "the recovery has lost no records");
        join(member(5));
        join(LAGGING);
        requireMembers("1 5 6");
        eventually("the cluster is healthy", () -> run("health --acknowledge"));
        round(SURVIVOR, 3);
        UserFiles.logIn(MEMBERS);
        eventually("the replicas are equal", () -> run("cluster verify"));
        run("snapshot create");
    }

    private void join(Node node) throws IOException {
        UserFiles.writeConfig(node);
        UserFiles.writeSecret("join", run("security join-token " + node.id()));
        nodes.start(node, "--join-file", "secrets/join");
        nodes.awaitReady(node);
        run("wait caught-up=" + node.id());
        run("wait in-sync");
    }

    private static void requireMembers(String ids) {
        requireEqual(ids, run("node list -o name").strip().replace('\n', ' '), "the members");
    }

    private static void awaitRestorePoint(Node node) {
        long nowMs = System.currentTimeMillis();
        eventually("a new restore point", () -> {
            var points = Takhin.parse(Takhin.run("backup list " + Backup.ENCRYPTED.arguments() + " --points -o json"));
            // The cut of the first later one may have begun earlier.
            long later = points.findValues("timeMs").stream()
                    .filter(time -> time.asLong() > nowMs)
                    .count();
            require(later >= 2, points + " at " + node.name());
        });
    }

    /** Writes the last round while a node is down, records the views, and kills all nodes. */
    private void finish() throws Exception {
        log("writing without node 6");
        run("wait in-sync");
        nodes.kill(List.of(LAGGING));
        receiver.await("node-down 6");
        int standaloneSchemaId = lastRound(STANDALONE);
        int clusterSchemaId = lastRound(SURVIVOR);
        Takhin.on(STANDALONE, "produce mirrored", Contents.lines("late", 5));
        eventually(
                "the mirror has caught up",
                () -> require(run("consume mirrored --to end").contains("late 4"), "it lacks records"));
        eventually("the copy is equal", () -> run("mirror verify old"));
        require(hasLogOf(SURVIVOR, "round-4") && !hasLogOf(LAGGING, "round-4"), "node 6 does not lag");
        run("backup create " + Backup.PLAIN.arguments());
        awaitRestorePoint(SURVIVOR);

        log("recording what clients see");
        var common = List.of("cluster info", "security status");
        var ofCluster = Stream.of(common, List.of("mirror list"), UserFiles.QUESTIONS)
                .flatMap(List::stream)
                .toList();
        var view = record("cluster", SURVIVOR, ofCluster);
        var standalone = facts(record("standalone", STANDALONE, common), standaloneSchemaId);
        var cluster = facts(view, clusterSchemaId);
        nodes.kill(List.of(SURVIVOR, member(5), STANDALONE));
        recordRestores(view);
        var ids = MEMBERS.stream().map(Node::id).toList();
        new Manifest(System.currentTimeMillis(), Path.of("").toAbsolutePath().toString(), ids, cluster, standalone)
                .write();
    }

    /**
     * Leaves members, unfinished jobs and a transaction behind; their clients stay open until this process ends.
     *
     * @return the highest schema id
     */
    private static int lastRound(Node node) throws Exception {
        int schemaId = round(node, 4);
        var groups = new GroupContents(node);
        groups.work(5, List.of(1, 5));
        groups.member("running-classic", "classic", 9);
        groups.member("running-consumer", "consumer", 9);
        new Contents(node).openTransaction();
        return schemaId;
    }

    private static Manifest.Facts facts(JsonNode view, int schemaId) {
        long producerId = PRODUCER_ID
                .matcher(view.required("kafka").toString())
                .results()
                .mapToLong(match -> Long.parseLong(match.group(1)))
                .max()
                .orElseThrow();
        return new Manifest.Facts(producerId, schemaId, List.of("job 5 1", "job 5 5"));
    }

    private static boolean hasLogOf(Node node, String topic) throws IOException {
        try (var files = Files.walk(node.data().resolve("logs"), 2)) {
            return files.anyMatch(file -> file.getFileName().toString().startsWith(topic + "-"));
        }
    }

    private static JsonNode record(String name, Node node, List<String> more) throws Exception {
        Files.writeString(UserFiles.export(name), Takhin.on(node, "export"));
        var view = View.record(name, node, more);
        var kafka = view.required("kafka");
        requireEqual("ONGOING", kafka.at("/transaction shop-open/state").asString(), "the open transaction");
        for (var group : List.of("billing CLASSIC", "shipping CONSUMER", "workers SHARE", "totals STREAMS")) {
            require(kafka.required("groups").toString().contains(group), "there is no group " + group);
        }
        for (var topic : List.of("empty-0", "emptied-0")) {
            require(kafka.required("all records of " + topic).isEmpty(), topic + " has records");
        }
        return view;
    }

    private void recordRestores(JsonNode cluster) throws Exception {
        log("recording what the backups restore");
        for (var backup : Backup.values()) {
            UserFiles.writeConfig(Node.restored(backup));
        }
        var restored = Backup.restoreAll(nodes);
        for (var node : restored) {
            var payments = Takhin.on(node, "consume payments --to end");
            require(payments.contains(NewWrites.AFTER_OPEN), "the open transaction was not aborted: " + payments);
            var kafka = View.record(node.name(), node, List.of()).required("kafka");
            var differences = new ArrayList<String>();
            cluster.required("kafka").properties().stream()
                    .filter(answer -> answer.getKey().matches("(all records|offsets) of .*|acls|credentials"))
                    .filter(answer -> !answer.getKey().matches(".* (undecided|_schemas-0)"))
                    .forEach(answer ->
                            differences.addAll(Comparison.differences(answer.getValue(), kafka.path(answer.getKey()))));
            requireEqual(List.of(), differences, "the differences of " + node.name());
        }
        nodes.kill(restored);
    }
}
