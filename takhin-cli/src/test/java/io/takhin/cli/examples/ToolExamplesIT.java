package io.takhin.cli.examples;

import static io.takhin.cli.fake.Operator.assertHas;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.net.httpserver.HttpServer;
import io.takhin.cli.command.ExitCode;
import io.takhin.cli.fake.CliNodes;
import io.takhin.cli.fake.Operator;
import io.takhin.cli.fake.TerminalWindow;
import io.takhin.cli.fake.Tool;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.daemon.resilience.NextRelease;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples for contexts, shells, monitoring, configuration files and the start of a node. */
@Tag("long")
final class ToolExamplesIT extends ExampleShell {

    private static final String NOBODY = "127.0.0.1:1";

    @AutoClose
    private static ProcessCluster node;

    @BeforeAll
    static void startTheNode(@TempDir Path directory) throws IOException {
        node = CliNodes.startDev(directory, CliNodes.SERVE.defaults());
    }

    @BeforeEach
    void useTheNode() {
        connect(node, 1);
        takhin("topic create known --if-not-exists");
    }

    /** Adds the context dev for the node, and the current context down for no node. */
    private void useContexts() {
        env.remove("TAKHIN_BOOTSTRAP");
        takhin("context add dev --bootstrap " + node.admin(1));
        takhin("context add down --use --bootstrap " + NOBODY);
    }

    /** Writes takhin.yaml for node 1 of a cluster, and sends commands to it. */
    private void configure(ProcessCluster cluster, String more) throws IOException {
        cluster.useDirectory(1, home.resolve("data"));
        connect(cluster, 1);
        write("takhin.yaml", """
            node: {id: 1, dataDir: "%s"}
            kafka: {listen: "%s"}
            admin: {listen: "%s"}
            %s
            """.formatted(cluster.data(1), cluster.kafka(1), cluster.admin(1), more));
    }

    @Test
    @Checks({
        "context add: add it and make it current",
        "context add: protect production from accidental changes",
        "context list: names and addresses",
        "context show: which cluster do commands use?",
        "context show: the name alone, for a prompt",
        "context use: switch all commands to prod",
        "context use: use prod for one command",
        "context remove: asks only if it is current or protected",
        "config explain: which cluster do commands use?"
    })
    void contextsChooseTheCluster() throws Exception {
        // Given
        env.remove("TAKHIN_BOOTSTRAP");
        replace("127.0.0.1:7070", NOBODY);
        replace("db1:7070", node.admin(1));
        replace("db2:7070", "127.0.0.1:2");

        // When, Then
        example("make it current");
        example("protect production");
        assertEquals(ExitCode.REFUSED, exitOf("topic delete known --yes --context prod"));
        assertRows(example("names and addresses"), "dev " + NOBODY, "prod " + node.admin(1) + ",.*");
        assertRows(example("for one command"), "known");
        assertEquals("dev\n", example("name alone"));
        example("switch all");
        assertRows(takhin("topic list"), "known");
        assertRows(example("show: which"), "Context: prod", "Bootstrap: " + node.admin(1) + ",.*");
        assertRows(example("explain: which"), "--bootstrap " + node.admin(1) + ",.*prod.*");

        // When, Then
        takhin("context add old --bootstrap " + NOBODY);
        example("remove");
        for (var option : List.of("--protected", "--use")) {
            takhin("context add old --bootstrap 127.0.0.1:3 " + option);
            answer("remove", "[y/N]", "y");
        }
        assertEquals("dev\nprod\n", takhin("context list -o name"));
    }

    @Test
    @Checks({
        "batch: many changes in one process",
        "batch: from a pipe",
        "repl: use the current context",
        "repl: use another context"
    })
    void shellsRunTheirLinesInTheChosenContext() throws Exception {
        // Given
        useContexts();
        write("topics.txt", "topic create first -p 2\ntopic create second -p 3\n");

        // When, Then
        example("many changes");
        assertRows(takhin("topic list --context dev"), "first 2", "second 3");
        assertRows(listTopics(onTerminal("another context")), "second 3");
        takhin("context use dev");
        assertRows(listTopics(onTerminal("current context")), "second 3");
        assertRows(example("from a pipe"), "second 3", "Healthy: yes");
    }

    private static String listTopics(TerminalWindow repl) throws IOException, InterruptedException {
        repl.await("dev>");
        repl.enter("topic list");
        repl.await("second");
        return repl.screen();
    }

    @Test
    @Checks({"completion: in ~/.bashrc", "completion: in a directory of $fpath", "completion: for fish"})
    void eachShellFindsItsCompletion() throws Exception {
        // Given
        assumeTrue(Tool.isThere("zsh") && Tool.isThere("fish"), "zsh or fish is not installed");
        Files.createDirectories(home.resolve(".zsh/completions"));
        Files.createDirectories(home.resolve(".config/fish/completions"));

        // When
        var bash = exampleAnd("bashrc", """
            COMP_WORDS=(takhin topi) COMP_CWORD=1 COMP_LINE='takhin topi' COMP_POINT=11
            $(complete -p takhin | sed 's/.*-F \\([^ ]*\\).*/\\1/') takhin topi takhin; echo "${COMPREPLY[@]}"
            """);
        var zsh = exampleAnd("fpath", """
            zsh -fc 'fpath+=~/.zsh/completions; autoload compinit; compinit -u -D; echo $_comps[takhin]'
            """);
        var fish = exampleAnd("fish", "fish -c 'complete -C \"takhin topi\"'");

        // Then
        assertEquals("topic", bash.strip());
        assertEquals("_takhin\n", zsh);
        assertTrue(fish.startsWith("topic"), fish);
    }

    @Test
    @Checks({
        "help: options and examples of topic create",
        "output-schema: the fields that scripts can use",
        "config schema: save it for an editor"
    })
    void theProgramDescribesItself() throws Exception {
        // When
        var help = example("help");
        var fields = json(example("output-schema")).path("properties");
        example("editor");

        // Then
        assertHas(help, "--replication-factor", LINES.get("topic create: twelve partitions"));
        var printed = json(takhin("topic describe known -o json"));
        assertTrue(printed.has("partitions"));
        printed.propertyNames().forEach(name -> assertTrue(fields.has(name), name));
        var schema = json(read("takhin.schema.json"));
        assertHas(schema.path("$schema").asString(), "json-schema.org");
        assertTrue(schema.at("/properties/node/properties").has("dataDir"));
    }

    @Test
    @Checks({"top: watch the cluster that commands use", "top: update faster, largest lag first", "top: for a script"})
    void topShowsTheTopicsInTheChosenOrder() throws Exception {
        // Given
        takhin("topic create a-little z-much -p 1");
        takhin("produce a-little", numbers(1, 100));
        takhin("produce z-much", numbers(1, 50));
        takhin("group seek late -t a-little --to 98");
        takhin("group seek late -t z-much --to start");

        // When
        var plain = onTerminal("watch");
        var sorted = onTerminal("faster");
        var once = json(example("script"));

        // Then
        assertEquals(node.ready().clusterId(), once.path("clusterId").asString());
        plain.await("z-much");
        assertHas(plain.screen(), node.ready().clusterId(), "every 2s");
        sorted.await(" 50 ");
        var screen = sorted.screen();
        assertTrue(screen.matches("(?s).*every 500ms.*z-much.*a-little.*"), screen);
    }

    @Test
    @Checks({
        "ui: look at the cluster",
        "ui: reach a node that listens on loopback, at http://localhost:7070/",
        "cluster info: which cluster do commands use?",
        "cluster info: use the first that answers"
    })
    void theNodeIsReached() throws Exception {
        // Given: a browser that saves the page, and a tunnel that carries one request of a browser
        assumeTrue(Tool.isThere("curl"), "curl is not installed");
        env.put("DISPLAY", ":0");
        program("xdg-open", "curl -fsS \"$1\" >loading && mv loading page");
        program("ssh", "[ \"$1\" = -L ] && curl -fsS -H \"Host: localhost:${2%%:*}\" \"http://${2#*:}/\"");
        replace("localhost:7070", node.admin(1));
        replace("db1:7070", NOBODY);
        replace("db2:7070", node.admin(1));

        // When, Then
        answer("look at");
        await("the page", () -> Files.exists(home.resolve("page")));
        assertHas(read("page"), "<title>takhin");
        assertEquals(read("page"), example("loopback"));
        assertHas(example("which cluster"), node.ready().clusterId());
        env.remove("TAKHIN_BOOTSTRAP");
        assertHas(example("first that answers"), node.ready().clusterId());
    }

    @Test
    @Checks({
        "debug bundle: list what it would contain",
        "debug bundle: in the current directory",
        "debug bundle: check the contents before you send it"
    })
    void aBundleHasTheListedFiles() throws Exception {
        // When
        var planned = exampleAnd("would contain", "! ls *.zip");
        example("current directory");
        var contents = example("check the contents");

        // Then
        var files = Pattern.compile("/\\S+")
                .matcher(planned)
                .results()
                .map(MatchResult::group)
                .toList();
        assertHas(planned, "/node-1/log.txt");
        files.forEach(file -> assertHas(contents, file));
    }

    @Test
    @Checks({
        "check perf: 1000 records per second for 10 s",
        "check perf: for scripts: the field pass has the result",
        "check perf: require low latency under load"
    })
    void aPerformanceCheckExitsWithItsVerdict() throws Exception {
        // Given: a minute at that rate would write more than a gigabyte
        replace("--duration 1m", "--duration 2s");

        // When
        var running = start("for 10 s");
        var scripted = start("for scripts").end();
        var plain = running.end();
        var strict = start("low latency").end();

        // Then: the warm-up adds two seconds, and the verdicts depend on the machine
        assertHas(plain.err(), "sending 1000 records/s", "for 12 s");
        assertRows(plain.out(), "Verdict: " + (plain.code() == 0 ? "PASS" : "FAIL"));
        assertEquals(
                String.valueOf(scripted.code() == 0),
                json(scripted.out()).path("pass").toString());
        assertHas(strict.err(), "sending 20000 records/s");
        assertRows(strict.out(), "Verdict: " + (strict.code() == 0 ? "PASS" : "FAIL"), "Limit: p99 within 10ms");
    }

    @Test
    @Checks({
        "webhook set: problems, and consumers that are ten minutes late",
        "webhook set: only a ping every minute",
        "webhook list: as a table",
        "webhook test: the receiver gets a message",
        "webhook delete: no more messages"
    })
    void webhooksReachTheirReceiver() throws Exception {
        // Given
        var received = new CopyOnWriteArrayList<String>();
        var server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            var body = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            received.add(exchange.getRequestURI() + " " + body);
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        server.start();
        closedLater(() -> server.stop(0));
        var url = "http://127.0.0.1:" + server.getAddress().getPort();
        takhin("topic create mail -p 1");
        new Operator(node, 1).produce("mail", 1, Duration.ofMinutes(11));
        new Operator(node, 1).produce("mail", 1, Duration.ofMinutes(5));
        takhin("group seek tardy -t mail --to 0");
        takhin("group seek punctual -t mail --to 1");

        // When
        write("hook.url", url + "/ops");
        example("ten minutes late");
        write("hook.url", url + "/alive");
        example("only a ping");

        // Then
        assertRows(example("table"), "ops \\S+ slack all 30s 10m -", "alive \\S+ json none \\S+ - 1m");
        takhin("webhook set ops --after 1s");
        await("the lag", () -> received.stream().anyMatch(text -> text.matches("(?s)/ops .*\"text\".*tardy.*")));
        await("a ping", () -> received.stream().anyMatch(text -> text.matches("(?s)/alive .*ping.*")));
        assertLacks(received.toString(), "punctual");

        // When, Then
        received.clear();
        example("gets a message");
        assertRows(String.join("\n", received), "/ops .*test.*");
        example("no more");
        assertEquals("alive\n", takhin("webhook list -o name"));
        takhin("webhook delete alive");
    }

    @Test
    @Checks({
        "serve: try it out",
        "serve: in a test",
        "wait: after starting the daemon",
        "wait: before starting a consumer"
    })
    void aDevelopmentNodeStartsWithoutAFile() throws Exception {
        // When
        var inTest = start("in a test");
        inTest.awaitOut("\n");

        // Then
        var ready = json(inTest.out());
        assertRows(
                takhin("cluster info --bootstrap " + ready.path("admin").asString()),
                "Kafka clients: " + ready.path("kafka").asString());
        inTest.kill();

        // Given: other ports than the default ones, which may be in use
        var ports = newCluster();
        env.put("TAKHIN_ADMIN_LISTEN", ports.admin(1));
        env.put("TAKHIN_KAFKA_LISTEN", ports.kafka(1));
        env.put("TAKHIN_SCHEMA_REGISTRY_LISTEN", "off");
        env.put("TAKHIN_BOOTSTRAP", ports.admin(1));

        // When, Then
        var topic = start("before starting a consumer");
        var daemon = start("after starting");
        start("try it out");
        daemon.end(ExitCode.OK);
        assertRows(takhin("health"), "Ready: yes");
        assertTrue(topic.process().isAlive());
        takhin("topic create orders");
        topic.end(ExitCode.OK);
        takhin("produce orders", "a\n");
        assertEquals("a\n", values("orders"));
    }

    @Test
    @Checks({
        "config validate: before restarting the service",
        "config explain: what a configuration file changes",
        "config explain: the settings of a running node",
        "serve: run it as a service",
        "init: after systemctl stop takhin, to be able to add voters"
    })
    void aConfiguredNodeRunsAndIsConverted() throws Exception {
        // Given
        var cluster = newCluster();
        configure(cluster, "topics: {partitons: 7}");

        // When, Then
        var invalid = start("validate").end();
        assertEquals(ExitCode.USAGE.code(), invalid.code());
        assertHas(invalid.out() + invalid.err(), "partitons");
        configure(cluster, "topics: {partitions: 7}");
        example("validate");
        var changes = example("configuration file changes");
        assertHas(changes, "\"topics.partitions\",\"value\":\"7\"", cluster.kafka(1));
        assertLacks(changes, "kafka.idleTimeout");
        var service = start("as a service");
        takhin("wait ready --timeout 2m");
        takhin("topic create orders");
        takhin("produce orders", "kept\n");
        assertRows(takhin("topic list"), "orders 7");
        assertHas(example("of a running node").replaceAll(" +", " "), "topics.partitions 7 ", "takhin.yaml:");

        // Given
        service.process().destroy();
        service.end();
        configure(cluster, "raft: {enabled: true, listen: \"" + cluster.raft(1) + "\"}");

        // When
        example("add voters");

        // Then
        cluster.startRestored(1, home.resolve("data"));
        cluster.useDirectory(2, home.resolve("second"));
        cluster.startNewcomer(2);
        takhin("add-voter 2 " + cluster.raft(2) + " --timeout 2m");
        assertEquals("kept\n", values("orders"));
    }

    @Test
    @Checks({
        "init: then start it with takhin serve",
        "cluster upgrade: do all nodes support the new level?",
        "cluster upgrade: finish an upgrade"
    })
    void anInitializedNodeStartsAndIsUpgraded() throws Exception {
        // Given
        var cluster = newCluster();
        replace("db1:7000", cluster.raft(1));

        // When
        example("init");

        // Then
        cluster.startRestored(1, home.resolve("data"));
        connect(cluster, 1);
        assertRows(takhin("node list"), "1 voter yes");

        // Given
        int level = json(takhin("cluster info -o json")).path("featureLevel").asInt();
        cluster.terminate(1);
        cluster.start(1, NextRelease.serve(home.resolve("next")));
        cluster.awaitReady(1);

        // When, Then
        assertRows(example("support the new level"), "1 \\S+ " + (level + 1));
        assertRows(takhin("cluster info"), "Feature level: " + level);
        example("finish");
        assertRows(takhin("cluster info"), "Feature level: " + (level + 1));
    }
}
