package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.oidc.ProviderClient;
import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.junit.process.FreePorts;
import io.takhin.testing.Clone;
import io.takhin.testing.FakeProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Kafka's client and the web UI log in at oidc-provider, a certified OpenID provider for Node.js. */
@Tag("soak")
@EnabledIf(value = "isInstalled", disabledReason = "needs: npm ci")
class RealProviderIT {

    private static final Path MODULES = Clone.file("node_modules");

    @TempDir
    private static Path directory;

    @AutoClose("destroyForcibly")
    private static Process provider;

    @AutoClose
    private static ProcessCluster daemon;

    private static String issuer;

    static boolean isInstalled() {
        return Files.isDirectory(MODULES.resolve("oidc-provider"));
    }

    @BeforeAll
    static void start() throws Exception {
        int port = FreePorts.next();
        issuer = "http://127.0.0.1:" + port;
        var settings = OidcIT.settings(issuer);
        settings.put("TAKHIN_OIDC_UI_CLIENT_ID", "takhin-ui");
        // First, because the provider has to know the address of the web UI.
        daemon = ProcessCluster.startSingle(directory.resolve("data"), settings);
        OidcIT.secure(directory.resolve("data"));
        var builder = new ProcessBuilder(
                        "node", "src/test/resources/oidc/provider.cjs", "" + port, webUi(), FakeProvider.SECRET)
                .redirectError(directory.resolve("provider.log").toFile());
        builder.environment().put("NODE_PATH", MODULES.toString());
        provider = builder.start();
        assertTrue(provider.inputReader().lines().anyMatch("listening"::equals), "the provider did not start");
    }

    private static String webUi() {
        return "http://" + daemon.admin(1) + "/";
    }

    @Test
    void acceptsKafkasClientWithClientCredentials() throws Exception {
        // Given
        var config = OidcIT.kafka(daemon, issuer + "/token", "app");
        config.put("sasl.oauthbearer.header.urlencode", true);

        // When
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            // Then
            assertEquals(
                    0, producer.send(new ProducerRecord<>("orders", "a")).get().offset());
        }
    }

    @Test
    void grantsTheCommandsAToken() {
        // Given
        var client = new ProviderClient(issuer, null);

        // When
        var token = client.token(
                client.discover(),
                new ProviderClient.Registration("app", FakeProvider.SECRET),
                Map.of("grant_type", "client_credentials"));

        // Then
        OidcIT.describe(daemon, token, "orders");
    }

    @Test
    @EnabledIf(value = "io.takhin.daemon.browser.Chromium#isInstalled", disabledReason = Chromium.MISSING)
    void logsInToTheWebUiAndReturnsToTheSameView() throws Exception {
        try (var browser = Chromium.start(directory.resolve("chromium"));
                var tab = browser.open()) {
            // Given: a link with somebody else's code
            tab.open(webUi() + "?code=stolen&state=guessed");
            tab.await("document.querySelector('[data-test=provider-problem]')?.innerText.includes('did not begin')");
            tab.await("document.querySelector('#provider-login button')");
            tab.evaluate("location.hash = '#/topics'");

            // When
            tab.evaluate("document.querySelector('#provider-login button').click()");
            tab.await("document.querySelector('input[name=login]')");
            tab.evaluate("{ const form = document.forms[0]; form.login.value = 'alice'; form.password.value = 'any';"
                    + " form.submit(); }");
            tab.await("document.querySelector('input[name=prompt][value=consent]')");
            tab.evaluate("document.forms[0].submit()");

            // Then
            tab.await("document.querySelector('tr[data-test=topic]') && document.querySelector('footer bdi')");
            assertEquals(List.of("orders"), tab.texts("tr[data-test=topic] th"));
            assertEquals(List.of("oidc:alice"), tab.texts("footer bdi"));
            assertEquals(webUi() + "#/topics", tab.evaluate("location.href").asString());
            assertTrue(tab.evaluate("sessionStorage.getItem('takhin.oidc')").isNull());
            assertTrue(daemon.log(1).contains("oidc.login"), "the audit log has the login");
            assertFalse(daemon.log(1).contains("eyJ"));
        }
    }
}
