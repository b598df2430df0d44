package io.takhin.daemon.app;

import static io.takhin.daemon.browser.Tab.quoted;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.cluster.Problem;
import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.common.admin.group.ConsumerGroupList;
import io.takhin.common.admin.member.LeaderShow;
import io.takhin.common.admin.member.NodeList;
import io.takhin.common.admin.schema.NewSchema;
import io.takhin.common.admin.schema.SchemaMethods;
import io.takhin.common.admin.schema.SchemaRegister;
import io.takhin.common.admin.topic.TopicDescribe;
import io.takhin.common.admin.topic.TopicList;
import io.takhin.common.json.RecordJson;
import io.takhin.common.json.RecordShape;
import io.takhin.common.schema.SchemaType;
import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.browser.Tab;
import io.takhin.daemon.harness.ProcessCluster;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The web UI in a real browser, served by the nodes of a cluster. */
@EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
@Tag("long")
class WebUiIT {

    private static final String GROUP =
            URLEncoder.encode(WebUiSamples.GROUP, StandardCharsets.UTF_8).replace("+", "%20");

    /** Generous, because several tests may share the CPUs. */
    private static final int FIRST_PAINT_MS = 10_000;

    private static final long BYTES_MAX = 240_000;
    private static final double LAYOUT_SHIFT_MAX = 0.05;

    @TempDir
    private static Path directory;

    @AutoClose
    private static ProcessCluster cluster;

    @AutoClose
    @SuppressWarnings("unused") // JUnit closes it.
    private static WebUiSamples samples;

    @AutoClose
    private static Chromium browser;

    /** A view and the kind of rows that it shows. */
    record View(String path, String rows) {}

    static List<View> views() {
        return List.of(
                new View("#/", "node"),
                new View("#/topics", "topic"),
                new View("#/topics/" + WebUiSamples.TOPIC, "record"),
                new View("#/groups", "transaction"),
                new View("#/groups/" + GROUP, "member"),
                new View("#/schemas", "subject"),
                new View("#/schemas/orders-value", "diff"),
                new View("#/access", "users"),
                new View("#/backup", "no-backup"));
    }

    @BeforeAll
    static void start() throws Exception {
        cluster = new ProcessCluster(directory, 3);
        cluster.set("TAKHIN_SCHEMA_REGISTRY_LISTEN", "127.0.0.1:0");
        cluster.startVoters(1, 2, 3);
        var entries = Stream.of("int", "long", "double")
                .map(type -> new SchemaRegister.Entry(
                        "orders-value", new NewSchema(SchemaType.AVRO, '"' + type + '"', List.of()), null, 0))
                .toList();
        cluster.call(1, SchemaMethods.REGISTER, new SchemaRegister.Request(entries, false));
        samples = new WebUiSamples(cluster.kafka(1));
        browser = Chromium.start(directory.resolve("chromium"));
    }

    private static Tab open(int node, String path) {
        var tab = browser.open();
        tab.open("http://" + cluster.admin(node) + "/" + path);
        return tab;
    }

    /** Waits until the web UI, which is at most seconds old, shows what a node says. */
    private static void awaitEqual(Supplier<Stream<?>> said, Supplier<List<String>> shown) {
        Supplier<List<String>> expected = () -> said.get().map(String::valueOf).toList();
        try {
            cluster.await("the web UI is current", () -> expected.get().equals(shown.get()));
        } catch (AssertionError late) {
            assertEquals(expected.get(), shown.get());
            throw late;
        }
    }

    private static String leads(LeaderShow.Reply leaders, String node) {
        var groups = leaders.groups().stream()
                .filter(group -> node.equals(group.leader()))
                .map(LeaderShow.GroupLeader::group)
                .collect(Collectors.joining(", "));
        return groups.isEmpty() ? "nothing" : groups;
    }

    @Test
    void showsNodesTopicsAndConsumerGroupsAsTheAdminRpcDoes() {
        try (var tab = open(1, "#/")) {
            awaitEqual(
                    () -> {
                        var leaders = cluster.call(1, AdminMethods.LEADER_SHOW, new LeaderShow.Request());
                        return cluster.call(1, AdminMethods.NODE_LIST, new NodeList.Request()).nodes().stream()
                                .flatMap(node -> Stream.of(
                                        node.id(), "up", RecordShape.enumName(node.role()), leads(leaders, node.id())));
                    },
                    () -> tab.texts("tr[data-test=node] > :nth-child(-n+4)"));
            awaitEqual(
                    () -> {
                        var topics = cluster.call(1, AdminMethods.TOPIC_LIST, new TopicList.Request(false))
                                .topics();
                        return Stream.of(
                                String.join(",", cluster.kafka(1), cluster.kafka(2), cluster.kafka(3)), topics.size());
                    },
                    () -> tab.texts("[data-test=address], [aria-label=Cluster] .facts > :nth-child(2) dd"));

            tab.evaluate("location.hash = '#/topics'");
            awaitEqual(
                    () -> cluster.call(1, AdminMethods.TOPIC_LIST, new TopicList.Request(false)).topics().stream()
                            .flatMap(topic -> Stream.of(topic.name(), topic.partitions(), topic.replicationFactor())),
                    () -> tab.texts("tr[data-test=topic] > :nth-child(-n+3)"));

            tab.evaluate("location.hash = '#/topics/orders'");
            awaitEqual(
                    () -> cluster
                            .call(1, AdminMethods.TOPIC_DESCRIBE, new TopicDescribe.Request(WebUiSamples.TOPIC))
                            .partitions()
                            .stream()
                            .flatMap(one -> Stream.of(
                                    one.partition(),
                                    one.leader(),
                                    String.join(", ", one.replicas()),
                                    String.join(", ", one.inSync()),
                                    one.startOffset(),
                                    one.endOffset())),
                    () -> tab.texts("tr[data-test=partition] > :nth-child(-n+6)"));

            tab.evaluate("location.hash = '#/groups'");
            awaitEqual(
                    () -> cluster.call(1, AdminMethods.GROUP_LIST, new ConsumerGroupList.Request()).groups().stream()
                            .flatMap(group -> Stream.of(group.name(), group.state())),
                    () -> tab.texts("tr[data-test=group] > :nth-child(-n+2)"));

            tab.evaluate("location.hash = " + quoted("#/groups/" + GROUP));
            awaitEqual(
                    () -> cluster
                            .call(
                                    1,
                                    AdminMethods.GROUP_LAG,
                                    new ConsumerGroupLag.Request(WebUiSamples.GROUP, List.of()))
                            .partitions()
                            .stream()
                            .flatMap(one -> Stream.of(
                                    one.topic(),
                                    one.partition(),
                                    Objects.requireNonNullElse(one.committed(), "-"),
                                    one.end(),
                                    one.lag())),
                    () -> tab.texts("tr[data-test=lag] > :nth-child(-n+5)"));
            assertEquals(List.of(), tab.incidents());
        }
    }

    @Test
    void showsAWarningWithItsNextStepAndStaysHealthy() {
        var warning = Problem.REPLICA_REPAIRED.reason("orders-0 was repaired");
        try (var tab = browser.open()) {
            // Given a warning in each update that the node sends
            tab.prepare("""
                const parse = JSON.parse;
                JSON.parse = (text) => {
                  const value = parse(text);
                  if (value?.health) value.health.warnings = [%s];
                  return value;
                };
                """.formatted(new String(RecordJson.toBytes(warning), StandardCharsets.UTF_8)));

            // When
            tab.open("http://" + cluster.admin(1) + "/#/");

            // Then
            tab.await("document.body.innerText.includes('Healthy, 1 warning')");
            tab.awaitText(
                    "[data-test=warning]", "Warning: replica-repaired orders-0 was repaired. " + warning.nextStep());
        }
    }

    @Test
    void showsAMirrorAndThatItFails() throws Exception {
        // Given
        var mirror = new MirrorRig(cluster);
        try (var source = new ScriptedSource("mirrored", 2, Map.of(), (_, _) -> new byte[0]);
                var tab = open(1, "#/")) {
            mirror.create(MirrorRig.plain(source.address()), ".*");
            awaitEqual(
                    () -> Stream.of("mirrored", "current", "0"),
                    () -> tab.texts("tr[data-test=mirrored] > :nth-child(-n+3)"));

            // When
            source.answerWith(new byte[] {-1, -1, -1, -1});

            // Then
            awaitEqual(
                    () -> Stream.of("mirrored", "failing", "-"),
                    () -> tab.texts("tr[data-test=mirrored] > :nth-child(-n+3)"));
            assertEquals(List.of(), tab.incidents());
        } finally {
            mirror.deleteWithTopics();
        }
    }

    @Test
    void showsTheNewestRecordsOfAKeyHoweverFarBackTheyAre() throws Exception {
        Map<String, Object> address = Map.of("bootstrap.servers", cluster.kafka(1));
        try (var admin = Admin.create(address)) {
            // Given a page of older ones in partition 0, and in partition 1 more other records than the first search
            // covers
            admin.createTopics(List.of(new NewTopic("keyed", 2, (short) 3).configs(Map.of("retention.ms", "-1"))))
                    .all()
                    .get(60, TimeUnit.SECONDS);
            try (var producer = new KafkaProducer<>(address, new StringSerializer(), new StringSerializer())) {
                for (int i = 1; i <= 11_000; i++) {
                    var _ = producer.send(new ProducerRecord<>(
                            "keyed",
                            i <= 60 ? 0 : 1,
                            1_700_000_000_000L + i,
                            i <= 120 ? "account" : "other",
                            String.valueOf(i)));
                }
            }
            try (var tab = open(1, "#/topics/keyed")) {
                tab.await("document.querySelector('li[data-test=record]')");
                tab.await("document.querySelector('[data-test=download]')");

                // When
                moveTo(tab, "#reader [name=key]");
                tab.type("account");
                tab.press("Enter");

                // Then
                awaitEqual(
                        () -> IntStream.range(0, 50).mapToObj(i -> 120 - i),
                        () -> tab.texts("[data-test=record-value]"));
            } finally {
                admin.deleteTopics(List.of("keyed")).all().get(60, TimeUnit.SECONDS);
            }
        }
    }

    @Test
    void canBeUsedWithTheKeyboardAlone() {
        try (var tab = open(2, "#/")) {
            tab.await("document.querySelector('tr[data-test=node]')");

            moveTo(tab, "nav a[href='#/topics']");
            tab.press("Enter");
            tab.await("document.activeElement.id === 'title' && document.querySelector('tr[data-test=topic]')");

            moveTo(tab, "#topic-search");
            tab.type("order");
            tab.await("document.querySelectorAll('tr[data-test=topic]').length === 1");
            moveTo(tab, "tr[data-test=topic] a");
            tab.press("Enter");
            tab.await("document.querySelector('li[data-test=record]')");

            moveTo(tab, "#reader [name=from]");
            tab.press("ArrowDown");
            moveTo(tab, "#reader [name=partition]");
            tab.type("0");
            tab.press("Enter");
            awaitEqual(
                    () -> IntStream.range(0, WebUiSamples.RECORDS).mapToObj(i -> "order-" + i),
                    () -> tab.texts("[data-test=record-key]"));

            moveTo(tab, "li[data-test=record] summary");
            tab.press("Enter");
            tab.await("document.querySelector('[data-test=record-whole]').innerText.includes('\"order\": 0')");
            assertEquals(List.of(), tab.incidents());
        }
    }

    /** Presses the tab key until an element has the focus, which must be visible all the way. */
    private static void moveTo(Tab tab, String selector) {
        for (int i = 0; i < 50; i++) {
            tab.press("Tab");
            var focused = tab.evaluate("""
                (() => {
                  const { outlineStyle, outlineWidth } = getComputedStyle(document.activeElement);
                  return [outlineStyle !== 'none' && outlineWidth !== '0px', document.activeElement.matches(%s),
                    document.activeElement.outerHTML];
                })()\
                """.formatted(quoted(selector)));
            assertTrue(focused.get(0).asBoolean(), "invisible focus: " + focused);
            if (focused.get(1).asBoolean()) {
                return;
            }
        }
        throw new AssertionError("the tab key does not reach " + selector);
    }

    @Test
    void saysWhatIsUnreachableSinceWhenWhileALeaderIsDown() throws Exception {
        int leader = cluster.leader("metadata");
        int other = leader % 3 + 1;
        try (var its = open(leader, "#/");
                var others = open(other, "#/")) {
            // Given
            var row = "document.querySelector('tr[data-test=node][data-key=\"" + leader + "\"]').innerText";
            its.await(row);
            others.await(row);

            // When
            cluster.kill(leader);
            // Then
            var since = ".match(/unreachable since \\d\\d:\\d\\d:\\d\\d/)";
            its.await("document.querySelector('#state').innerText" + since);
            its.await("document.querySelector('#state a[href=\"http://" + cluster.admin(other) + "/\"]')");
            others.await(row + since);
            others.await("document.querySelector('[data-test=reason][data-key=" + Problem.NODE_DOWN.code()
                    + "] .dim').innerText === " + quoted(Problem.NODE_DOWN.nextStep()));
            others.evaluate("location.hash = '#/topics'");
            others.await("document.querySelector('tr[data-key=orders] .problem').innerText === '0 of 3'");
            others.evaluate("location.hash = '#/'");

            // When
            cluster.start(leader);
            // Then
            for (var tab : List.of(its, others)) {
                tab.await("document.querySelector('#state').innerText === 'Healthy'");
                tab.await(row + ".includes('up')");
            }
        }
    }

    @ParameterizedTest
    @MethodSource("views")
    void showsHtmlFromClientsAsText(View view) {
        try (var tab = open(1, view.path())) {
            // When
            tab.await("document.querySelector('[data-test=" + view.rows() + "]')");
            tab.evaluate("document.querySelectorAll('summary').forEach(summary => summary.click())");

            // Then
            var foreign = "document.querySelectorAll('img[src=x], script:not([src])').length";
            assertEquals(0, tab.evaluate(foreign).asInt());
            assertEquals(List.of(), tab.incidents());

            // The check itself: the same text as HTML is noticed.
            tab.evaluate("document.body.insertAdjacentHTML('beforeend', " + quoted(WebUiSamples.HTML) + ")");
            assertTrue(tab.evaluate(foreign).asInt() > 0);
            tab.awaitIncident();
        }
    }

    @ParameterizedTest
    @MethodSource("views")
    void fitsAnyWindowAndDoesNotMoveWhatIsThere(View view) {
        for (int width : List.of(1280, 390)) {
            try (var tab = browser.open()) {
                tab.size(width, 800);
                tab.open("http://" + cluster.admin(3) + "/" + view.path());
                tab.await("document.querySelector('[data-test=" + view.rows() + "]')");

                assertEquals(
                        width,
                        tab.evaluate("document.documentElement.scrollWidth").asInt());
                var paintMs = tab.evaluate("performance.getEntriesByName('first-contentful-paint')[0].startTime")
                        .asDouble();
                assertTrue(paintMs < FIRST_PAINT_MS, "painted after " + paintMs + " ms");
                var bytes = tab.evaluate("""
                    performance.getEntries()
                      .filter(entry => entry.entryType === 'navigation' || entry.name.includes('/ui/'))
                      .reduce((sum, entry) => sum + entry.encodedBodySize, 0)\
                    """).asLong();
                assertTrue(bytes > 0 && bytes < BYTES_MAX, "the web UI has " + bytes + " bytes");
                System.out.printf("first paint after %.0f ms, %d bytes%n", paintMs, bytes);
                var shift = tab.evaluate("""
                    (() => {
                      const observer = new PerformanceObserver(() => {});
                      observer.observe({ type: 'layout-shift', buffered: true });
                      window.shifts = observer.takeRecords();
                      return shifts.reduce((sum, shift) => sum + shift.value, 0);
                    })()\
                    """).asDouble();
                assertTrue(
                        shift < LAYOUT_SHIFT_MAX,
                        () -> "layout shift " + shift + " at width " + width + ": "
                                + tab.evaluate("""
                                    shifts.map(shift => shift.value + ' ' + shift.sources.map(moved =>
                                      moved.node?.outerHTML?.slice(0, 50) + ' from ' + moved.previousRect.y + ' to ' + moved.currentRect.y)).join('; ')\
                                    """).asString());
                assertEquals(List.of(), tab.incidents());
            }
        }
    }

    @Test
    void isAccessibleInEachView() throws IOException {
        String axe;
        try (var script = WebUiIT.class.getResourceAsStream("/axe.min.js")) {
            axe = new String(script.readAllBytes(), StandardCharsets.UTF_8);
        }
        try (var tab = open(1, "#/")) {
            tab.await("document.querySelector('tr[data-test=node]')");
            tab.evaluate(axe + "; 0");
            var previousTitle = "";
            for (var view : views()) {
                tab.evaluate("location.hash = " + quoted(view.path()));
                tab.await("document.title !== " + quoted(previousTitle) + " && document.querySelector('[data-test="
                        + view.rows() + "]')");
                previousTitle = tab.evaluate("document.title").asString();
                for (boolean dark : new boolean[] {false, true}) {
                    tab.dark(dark);
                    var findings = tab.evaluate("""
                        axe.run().then(results => results.violations.map(finding =>
                          finding.id + ': ' + finding.nodes.map(node => node.target + ' ' + node.failureSummary).join('; ')))\
                        """);
                    assertEquals("[]", findings.toString(), view.path() + (dark ? ", dark" : ", light"));
                }
            }
        }
    }

    @Test
    void showsTheDifferenceBetweenTwoVersionsOfASubject() {
        try (var tab = open(2, "#/schemas")) {
            tab.awaitText("tr[data-test=subject]", "orders-value");
            tab.click("tr[data-test=subject] a");
            tab.awaitText("[data-test=diff] .bad", "-\"long\"");
            tab.awaitText("[data-test=forward]", "version 2 can't read all records of version 3");

            tab.fill("select[name=from]", "1");
            tab.awaitText("[data-test=diff] .bad", "-\"int\"");
            tab.fill("select[name=to]", "2");
            tab.awaitText("[data-test=diff] .good", "+\"long\"");
        }
    }
}
