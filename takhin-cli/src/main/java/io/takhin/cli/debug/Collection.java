package io.takhin.cli.debug;

import io.takhin.cli.about.VersionCommand;
import io.takhin.cli.command.Invocation;
import io.takhin.cli.output.Text;
import io.takhin.cli.probe.NodeClients;
import io.takhin.cli.probe.NodeClients.Answer;
import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.AdminClient;
import io.takhin.common.admin.cluster.ClusterInfo;
import io.takhin.common.admin.cluster.Health;
import io.takhin.common.admin.debug.DebugDump;
import io.takhin.common.admin.debug.Redaction;
import io.takhin.common.admin.metrics.NodeMetrics;
import io.takhin.common.admin.mirror.MirrorMethods;
import io.takhin.common.admin.mirror.MirrorStatus;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/** Collects diagnostics from all nodes. A request that fails leaves a file with the reason. */
final class Collection {

    private final List<BundleFile> files = new ArrayList<>();
    private final List<BundleResult.Node> nodes = new ArrayList<>();

    private record FromNode(Health health, NodeMetrics metrics, DebugDump dump) {}

    private Collection() {}

    /**
     * Collects the files.
     *
     * @throws io.takhin.common.error.TakhinException if no node returns the list of nodes
     */
    static Collection of(Invocation invocation, NodeClients clients, Duration timeout)
            throws IOException, InterruptedException {
        var collection = new Collection();
        var cluster = clients.cluster(timeout);
        collection.files.add(readme(invocation, cluster));
        collection.files.add(client(invocation));
        collection.files.add(BundleFile.json("cluster.json", cluster));
        var answering = cluster.nodes().stream()
                .filter(node -> node.id().equals(cluster.nodeId()))
                .toList();
        for (var answer : clients.query(
                answering,
                timeout,
                client -> client.call(AdminMethods.TOPIC_LIST, new TopicList.Request(true), timeout))) {
            collection.files.add(file("topics", answer));
        }
        for (var answer : clients.query(
                answering,
                timeout,
                client -> client.call(MirrorMethods.STATUS, new MirrorStatus.Request(null), timeout))) {
            collection.files.add(file("mirrors", answer));
        }
        for (var answer : clients.query(cluster.nodes(), timeout, client -> from(client, timeout))) {
            collection.add(answer);
        }
        return collection;
    }

    List<BundleFile> files() {
        return List.copyOf(files);
    }

    List<BundleResult.Node> nodes() {
        return List.copyOf(nodes);
    }

    private static BundleFile file(String name, Answer<? extends Record> answer) throws IOException {
        return answer.reply().isPresent()
                ? BundleFile.json(name + ".json", answer.reply().get())
                : BundleFile.text(name + "-missing.txt", answer.problem() + "\n");
    }

    private static FromNode from(AdminClient client, Duration timeout) {
        return new FromNode(
                client.call(AdminMethods.HEALTH, new Health.Request(), timeout),
                client.call(AdminMethods.METRICS, new NodeMetrics.Request(NodeMetrics.TOPICS_MAX), timeout),
                dump(client, timeout));
    }

    /**
     * Requests a node's dump, or returns a file with the reason for its absence. A starting node refuses the dump to
     * remote users, and its health and metrics must still be collected.
     */
    private static DebugDump dump(AdminClient client, Duration timeout) {
        try {
            return client.call(AdminMethods.DEBUG_DUMP, new DebugDump.Request(), timeout);
        } catch (TakhinException e) {
            var text = e.getMessage() + "\nrun the command with sudo on this node to include its log\n";
            return new DebugDump("", List.of(new DebugDump.File("log-missing.txt", text)));
        }
    }

    private void add(Answer<FromNode> answer) throws IOException {
        var node = answer.node();
        var directory = "node-" + node.id() + "/";
        if (answer.reply().isEmpty()) {
            files.add(BundleFile.text(
                    directory + "UNREACHABLE.txt",
                    "node " + node.id() + " at " + node.admin() + " gave no answer: " + answer.problem() + "\n"));
            nodes.add(new BundleResult.Node(node.id(), node.admin(), false, answer.problem()));
            return;
        }
        var reply = answer.reply().get();
        files.add(BundleFile.json(directory + "health.json", reply.health()));
        files.add(BundleFile.json(directory + "metrics.json", reply.metrics()));
        for (var file : reply.dump().files()) {
            // The node redacts as well, but an older version may know fewer secrets.
            files.add(BundleFile.text(directory + safe(file.name()), Redaction.of(file.text())));
        }
        nodes.add(new BundleResult.Node(node.id(), node.admin(), true, null));
    }

    /** A name from the network must not escape its directory. */
    private static String safe(String name) {
        var plain = name.replaceAll("[^A-Za-z0-9._-]", "_").replaceAll("^\\.+", "_");
        return plain.length() <= 60 ? plain : plain.substring(0, 60);
    }

    private static BundleFile readme(Invocation invocation, ClusterInfo cluster) {
        return BundleFile.text("README.txt", """
            Collected by takhin debug bundle from cluster %s at %s.

            cluster.json, topics.json    the cluster and its topics
            mirrors.json                 the status of its mirrors
            client.txt                   the program that collected it, and its settings
            node-N/health.json           the cluster's health according to node N
            node-N/metrics.json          the metrics of node N since its start
            node-N/config.yaml           its configuration
            node-N/process.txt           its version, JVM and options
            node-N/raft.txt              its Raft groups
            node-N/threads.txt           the stack traces of its platform threads
            node-N/log.txt               the end of its log
            node-N/UNREACHABLE.txt       only if the node did not answer: the reason

            Values whose names suggest a password, login, secret, token or key are replaced by %s.
            A bundle never contains records, but it contains the names of topics, hosts and directories.
            """.formatted(
                cluster.clusterId(), Text.time(invocation.console().clock().millis()), Redaction.REDACTED));
    }

    private static BundleFile client(Invocation invocation) {
        var text = new StringBuilder("takhin ")
                .append(VersionCommand.version())
                .append("\njava ")
                .append(System.getProperty("java.vm.version"))
                .append("\nsystem ")
                .append(System.getProperty("os.name"))
                .append(' ')
                .append(System.getProperty("os.version"))
                .append("\nbootstrap ")
                .append(String.join(",", invocation.globals().bootstrap()))
                .append('\n');
        new TreeMap<>(invocation.console().env()).forEach((name, value) -> {
            if (name.startsWith("TAKHIN_")) {
                text.append(name)
                        .append('=')
                        .append(Redaction.ofValue(name, value))
                        .append('\n');
            }
        });
        return BundleFile.text("client.txt", Redaction.of(text.toString()));
    }
}
