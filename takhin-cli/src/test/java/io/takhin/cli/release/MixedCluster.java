package io.takhin.cli.release;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import io.takhin.cli.about.VersionCommand;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.common.admin.AdminMethod;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.member.NodeList;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Three nodes, each of which runs either {@link Release}. Commands are those of this build, as root on a node. */
final class MixedCluster implements AutoCloseable {

    static final List<Integer> IDS = List.of(1, 2, 3);
    static final int DATA_GROUPS = 2;

    /** A kill may leave the two copies of a file different, so "outdated" is no sign of another format. */
    private static final Pattern MISREAD =
            Pattern.compile("(?i)^(?!.*outdated).*(damage|was skipped|malformed|unusable|fatal|newer release)");

    private final ProcessCluster nodes = new ProcessCluster(CliNodes.SERVE);
    private final Map<Integer, Release> releases = new TreeMap<>();
    private String previousVersion = "";

    /** Founds the cluster with the previous release, and with these further environment variables. */
    void found(Path directory, Map<String, String> settings) {
        nodes.environment(settings);
        nodes.set("TAKHIN_RAFT_DATA_GROUPS", String.valueOf(DATA_GROUPS));
        // On a busy machine, elections would undo the choice of leaders.
        nodes.set("TAKHIN_RAFT_ELECTION_TIMEOUT", "3s");
        nodes.set("TAKHIN_GROUPS_OFFSETS_PARTITIONS", "2");
        nodes.set("TAKHIN_GROUPS_SHARE_STATE_PARTITIONS", "2");
        nodes.set("TAKHIN_TRANSACTIONS_PARTITIONS", "2");
        nodes.set(
                "TAKHIN_RAFT_INITIAL_VOTERS",
                IDS.stream().map(id -> id + "@" + nodes.raft(id)).collect(Collectors.joining(",")));
        for (int id : IDS) {
            nodes.include(id);
            nodes.useDirectory(id, ProcessCluster.data(directory, id));
            launch(id, Release.PREVIOUS);
        }
        nodes.awaitReady();
        previousVersion = info().version();
        assertNotEquals(VersionCommand.version(), previousVersion, "the previous release has this build's version");
    }

    /** Starts a stopped node, and waits until all nodes report its version and no replica lags. */
    void start(int id, Release release) {
        launch(id, release);
        nodes.awaitReady(id);
        var expected = IDS.stream()
                .map(each -> releases.get(each) == Release.PREVIOUS ? previousVersion : VersionCommand.version())
                .toList();
        for (int asked : IDS) {
            nodes.await(
                    () -> "node " + asked + " lists the versions " + expected + ", not " + versions(asked),
                    () -> versions(asked).equals(expected));
        }
        run(id, "wait in-sync");
    }

    private void launch(int id, Release release) {
        releases.put(id, release);
        nodes.set("TAKHIN_SCHEMA_REGISTRY_LISTEN", registry(id));
        nodes.start(id, release.serve());
    }

    private List<String> versions(int asked) {
        return call(asked, AdminMethods.NODE_LIST, new NodeList.Request()).nodes().stream()
                .map(NodeList.Node::version)
                .toList();
    }

    boolean isMixed() {
        return releases.containsValue(Release.PREVIOUS) && releases.containsValue(Release.CURRENT);
    }

    /** The health remembers skipped entries and damage only until a restart, so the logs are searched too. */
    void assertIntact() {
        for (int id : IDS) {
            nodes.await(
                    () -> "node " + id + " has no problems: " + problems(id),
                    () -> problems(id).isEmpty());
            assertEquals(List.of(), misread(nodes.log(id)), "node " + id + " of " + this);
        }
        run(1, "cluster verify");
    }

    /** The lines in a node's log that report an entry or a file that it could not read. */
    static List<String> misread(String log) {
        return log.lines().filter(MISREAD.asPredicate()).toList();
    }

    private List<Health.Reason> problems(int id) {
        return call(id, AdminMethods.HEALTH, new Health.Request()).problems();
    }

    ProcessCluster nodes() {
        return nodes;
    }

    String registry(int id) {
        return "127.0.0.1:" + nodes.ports(id).registry();
    }

    ClusterInfo info() {
        return call(1, AdminMethods.CLUSTER_INFO, new ClusterInfo.Request());
    }

    <Q extends Record, R extends Record> R call(int id, AdminMethod<Q, R> method, Q request) {
        var socket = new Endpoint(nodes.data(id).resolve("admin.sock").toString(), 0);
        try (var client = new HttpAdminClient(List.of(socket))) {
            return client.call(method, request, ProcessCluster.AWAIT_TIMEOUT);
        }
    }

    /** Runs a command that must succeed, and returns its output. Words are separated by single spaces. */
    String run(int id, String line) {
        return run(id, line, "");
    }

    /** The same with text on standard input. */
    String run(int id, String line, String input) {
        var cli = CliNodes.root(nodes.data(id)).withRealTimeouts().in(input);
        assertEquals(
                ExitCode.OK,
                cli.run((line + " --timeout 2m").split(" ")),
                () -> line + " at node " + id + " of " + this + ": " + cli.out() + cli.err());
        return cli.out();
    }

    /** Repeats a command that waits for nothing until it succeeds. */
    void await(int id, String line) {
        var last = new AtomicReference<String>();
        nodes.await(() -> line + " at node " + id + " of " + this + ": " + last, () -> {
            var cli = CliNodes.root(nodes.data(id)).withRealTimeouts();
            var code = cli.run(line.split(" "));
            last.set(cli.out() + cli.err());
            return code == ExitCode.OK;
        });
    }

    @Override
    public String toString() {
        return releases.toString();
    }

    @Override
    public void close() {
        nodes.close();
    }
}
