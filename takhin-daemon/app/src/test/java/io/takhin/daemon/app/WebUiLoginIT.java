package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.security.AclAlter;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.security.Acl;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.browser.Tab;
import io.takhin.daemon.harness.ProcessCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The web UI of a node that enforces permissions. */
@EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
@Tag("long")
class WebUiLoginIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String PASSWORD = "correct horse";
    private static final int TOPICS = 5_000;

    /** Topics of one request. */
    private static final int BATCH = 2_500;

    /** Remembers the token that the web UI sends. */
    private static final String LISTEN = """
        const send = fetch;
        window.token = '';
        window.fetch = (url, options) => {
          token = new Headers(options.headers).get('Takhin-Authorization')?.replace('Bearer ', '') ?? token;
          return send(url, options);
        };
        0\
        """;

    /** Where the token is besides the storage of the tab, or the URLs with it. */
    private static final String LEAKS = """
        indexedDB.databases().then(databases => Object.entries({
          location: location.href,
          history: JSON.stringify(history.state),
          requests: performance.getEntriesByType('resource').map(request => request.name).join(' '),
          cookies: document.cookie,
          storage: JSON.stringify([{ ...localStorage }, databases]),
          document: document.documentElement.outerHTML,
        }).filter(([, text]) => text.includes(token)).map(([name]) => name).join(' '))\
        """;

    @TempDir
    private static Path directory;

    @AutoClose
    private static ProcessCluster daemon;

    @AutoClose
    private static Chromium browser;

    @BeforeAll
    static void start() throws Exception {
        daemon = ProcessCluster.startSingle(
                directory.resolve("data"),
                Map.of("TAKHIN_KAFKA_PROTOCOL", "sasl-plaintext", "TAKHIN_KAFKA_SASL_MECHANISMS", "PLAIN"));
        try (var operator = new HttpAdminClient(
                List.of(new Endpoint(directory.resolve("data/admin.sock").toString(), 0)))) {
            for (var user : List.of("ops", "alice")) {
                operator.call(
                        SecurityMethods.USER_PUT,
                        new UserPut.Request(user, PASSWORD, user.equals("ops"), UserPut.Before.MISSING, false),
                        TIMEOUT);
            }
            var acl = new Acl(
                    Acl.USER + "alice",
                    Acl.Permission.ALLOW,
                    Acl.Operation.READ,
                    Acl.ResourceType.TOPIC,
                    Acl.Pattern.PREFIXED,
                    "orders-",
                    Acl.ANY);
            operator.call(SecurityMethods.ACL_ALTER, new AclAlter.Request(List.of(acl), List.of(), false), TIMEOUT);
            operator.call(
                    SecurityMethods.SECURITY_AUTHORIZE,
                    new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                    TIMEOUT);
        }
        create(List.of("orders-eu", "orders-us", "payroll"));
        browser = Chromium.start(directory.resolve("chromium"));
    }

    private static void create(List<String> topics) throws Exception {
        var config = Map.<String, Object>of(
                "bootstrap.servers",
                daemon.kafka(1),
                // Admin would repeat a request that takes longer, and fail as the topics exist.
                "request.timeout.ms",
                (int) TIMEOUT.toMillis(),
                "default.api.timeout.ms",
                (int) TIMEOUT.toMillis(),
                "security.protocol",
                "SASL_PLAINTEXT",
                "sasl.mechanism",
                "PLAIN",
                "sasl.jaas.config",
                "org.apache.kafka.common.security.plain.PlainLoginModule required username=ops password=\"" + PASSWORD
                        + "\";");
        try (var admin = Admin.create(config)) {
            admin.createTopics(topics.stream()
                            .map(topic -> new NewTopic(topic, 1, (short) 1))
                            .toList())
                    .all()
                    .get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    private static Tab open(String view) {
        var tab = browser.open();
        tab.open("http://" + daemon.admin(1) + "/" + view);
        return tab;
    }

    private static void logIn(Tab tab, String user, String password) {
        tab.await("document.querySelector('input[type=password]')");
        tab.evaluate("document.querySelector('input[autocomplete=username]').focus()");
        tab.type(user);
        tab.press("Tab");
        tab.type(password);
        tab.press("Enter");
    }

    @Test
    void showsUsersOnlyWhatTheyMaySeeAndKeepsTheTokenInTheTabUntilTheLogout() {
        try (var tab = open("#/topics")) {
            // Given
            tab.evaluate(LISTEN);

            // When
            logIn(tab, "alice", "guess");
            // Then
            tab.await("document.querySelector('[role=alert]')?.innerText");

            // When
            tab.evaluate("document.querySelectorAll('input').forEach(input => input.value = '')");
            logIn(tab, "alice", PASSWORD);
            // Then
            tab.await("document.querySelector('tr[data-test=topic]')");
            assertEquals(List.of("orders-eu", "orders-us"), tab.texts("tr[data-test=topic] th"));
            tab.await("token");
            assertEquals("", tab.evaluate(LEAKS).asString());
            var token = tab.evaluate("token").asString();

            // When
            tab.evaluate("location.hash = '#/topics/orders-eu'; location.reload()");
            // Then
            tab.await("!window.token && document.querySelector('footer').innerText.includes('Logged in as alice')");
            tab.await("document.querySelector('[data-test=reader-state]').innerText === 'No records'");

            // When: alice may read, but not write
            tab.evaluate("document.querySelector('[data-test=produce]').click()");
            tab.await("document.querySelector('dialog[open]')");
            tab.evaluate("document.querySelector('dialog [type=submit]').click()");
            // Then
            tab.await("document.querySelector('[data-test=effect]').innerText.includes('not allowed: write on topic')");
            assertTrue(tab.evaluate("document.querySelector('[data-test=apply]').disabled")
                    .asBoolean());

            // When
            tab.evaluate("document.querySelector('#logout').click()");
            // Then
            tab.await("document.querySelector('#login') && sessionStorage.length === 0");
            tab.evaluate("""
                (async () => {
                  const headers = { 'Takhin-Authorization': 'Bearer ' + %s };
                  while ((await fetch('v1/health', { method: 'POST', headers })).ok);
                })()\
                """.formatted(Tab.quoted(token)));
        }
    }

    @Test
    @Tag("soak")
    void showsTheViewOfTheNextUserAfterALogout() {
        try (var tab = open("#/topics/orders-eu")) {
            // Given
            logIn(tab, "ops", PASSWORD);
            tab.await("document.querySelector('#logout')");
            tab.evaluate("document.querySelector('#logout').click()");

            // When
            logIn(tab, "alice", PASSWORD);

            // Then
            tab.await("document.querySelector('footer')?.innerText.includes('Logged in as alice')");
            tab.await("document.body.innerText.includes('No consumer group that you may see reads this topic.')");
        }
    }

    @Test
    @Tag("soak")
    void findsOneOfManyTopicsAtOnce() throws Exception {
        // Given
        for (int from = 0; from < TOPICS; from += BATCH) {
            create(IntStream.range(from, from + BATCH)
                    .mapToObj("topic-%04d"::formatted)
                    .toList());
        }
        try (var tab = open("#/topics")) {
            logIn(tab, "ops", PASSWORD);
            tab.await("document.querySelectorAll('tr[data-test=topic]').length > 20");
            assertEquals(List.of(TOPICS + 3 + " topics"), tab.texts("#topic-count"));

            // When
            tab.evaluate("scrollTo(0, document.documentElement.scrollHeight)");
            // Then
            tab.await(
                    "document.querySelector('tr[data-key=topic-4999]').getBoundingClientRect().bottom <= innerHeight");

            // When
            tab.evaluate("""
                {
                  const search = document.querySelector('#topic-search');
                  search.value = '123';
                  search.dispatchEvent(new Event('input', { bubbles: true }));
                }\
                """);
            // Then
            tab.await("document.querySelectorAll('tr[data-test=topic]').length === 15");
        }
    }
}
