package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.AdminMethods;
import io.takhin.common.admin.client.Endpoint;
import io.takhin.common.admin.client.HttpAdminClient;
import io.takhin.common.admin.record.RecordWrite;
import io.takhin.common.admin.security.SecurityAuthorize;
import io.takhin.common.admin.security.SecurityMethods;
import io.takhin.common.admin.security.UserPut;
import io.takhin.common.admin.topic.TopicCreate;
import io.takhin.common.security.Authorization;
import io.takhin.daemon.browser.Chromium;
import io.takhin.daemon.browser.Tab;
import io.takhin.daemon.harness.ProcessCluster;
import io.takhin.junit.process.FreePorts;
import io.takhin.testing.Clone;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** The web UI of a node that needs a login, behind nginx with the examples of docs/guides/web-ui.md. */
@EnabledIf(
        value = "isInstalled",
        disabledReason = "A program is not installed: apt-get install chromium nginx-light openssl")
@Tag("soak")
class WebUiProxyIT {

    private static final Path NGINX = Path.of("/usr/sbin/nginx");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String PASSWORD = "correct horse";

    @TempDir
    private Path directory;

    static boolean isInstalled() {
        return Chromium.isInstalled() && Files.isExecutable(NGINX) && Files.isExecutable(Path.of("/usr/bin/openssl"));
    }

    /** The first group of the first match in the page. */
    private static String documented(String regex) throws IOException {
        var found = Pattern.compile(regex).matcher(Files.readString(Clone.file("docs/guides/web-ui.md")));
        assertTrue(found.find(), regex);
        return found.group(1);
    }

    private String withPassword(String admin) throws IOException {
        return documented("(location /takhin/[^`]*)")
                .replace("127.0.0.1:7070", admin)
                .replace(
                        "/etc/nginx/takhin.htpasswd",
                        Files.writeString(directory.resolve("users"), "proxy:{PLAIN}secret\n")
                                .toString());
    }

    /** The location that ingress-nginx makes of the example, with a session cookie in place of the password. */
    private String ingressWithCookie(String admin) throws IOException {
        var path = documented("- path: (.+)");
        return """
            location /login { add_header Set-Cookie "session=1; Path=/; HttpOnly"; return 302 /takhin/; }
            location ~* "^%s" {
              if ($cookie_session != 1) { return 302 https://login.example.com/; }
              proxy_set_header Host $http_host;
              proxy_http_version 1.1;
              %s
              rewrite "(?i)%s" %s break;
              proxy_pass %s://%s;
            }
            location /logout { add_header Set-Cookie "session=0; Path=/; HttpOnly"; return 204; }\
            """.formatted(
                        path,
                        documented("configuration-snippet: (.+)"),
                        path,
                        documented("rewrite-target: (.+)"),
                        documented("backend-protocol: (.+)").toLowerCase(Locale.ROOT),
                        admin);
    }

    private Map<String, String> certificate() throws IOException, InterruptedException {
        var command = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=takhin -keyout key.pem -out node.pem";
        var openssl = new ProcessBuilder(command.split(" ")).directory(directory.toFile());
        assertEquals(0, openssl.redirectError(Redirect.DISCARD).start().waitFor());
        return Map.of(
                "TAKHIN_ADMIN_TLS_CERTIFICATE_FILE",
                        directory.resolve("node.pem").toString(),
                "TAKHIN_ADMIN_TLS_KEY_FILE", directory.resolve("key.pem").toString());
    }

    private Process nginx(int port, String location) throws IOException {
        var config = Files.writeString(directory.resolve("nginx.conf"), """
            daemon off; master_process off; pid nginx.pid; events {}
            http {
              access_log off;
              client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
              server { listen 127.0.0.1:%d; %s }
            }\
            """.formatted(port, location));
        var log = directory.resolve("nginx.log");
        var process = new ProcessBuilder(
                        NGINX.toString(), "-p", directory.toString(), "-c", config.toString(), "-e", log.toString())
                .start();
        long endNs = System.nanoTime() + TIMEOUT.toNanos();
        while (!Files.exists(directory.resolve("nginx.pid")) && process.isAlive() && System.nanoTime() - endNs < 0) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
        }
        assertTrue(process.isAlive(), Files.readString(log));
        return process;
    }

    private void secure() {
        try (var operator = new HttpAdminClient(
                List.of(new Endpoint(directory.resolve("data/admin.sock").toString(), 0)))) {
            operator.call(
                    SecurityMethods.USER_PUT,
                    new UserPut.Request("ops", PASSWORD, true, UserPut.Before.MISSING, false),
                    TIMEOUT);
            operator.call(
                    AdminMethods.TOPIC_CREATE, new TopicCreate.Request("t", 1, 1, Map.of(), false, false), TIMEOUT);
            operator.call(
                    AdminMethods.RECORD_WRITE,
                    new RecordWrite.Request("t", null, null, new byte[] {'v'}, List.of(), false),
                    TIMEOUT);
            operator.call(
                    SecurityMethods.SECURITY_AUTHORIZE,
                    new SecurityAuthorize.Request(Authorization.ENFORCE, false),
                    TIMEOUT);
        }
    }

    private static void logIn(Tab tab, String password) {
        tab.fill("#login [name=user]", "ops");
        tab.fill("#login [name=password]", password);
        tab.click("#login [type=submit]");
    }

    @Test
    void promptsOnceForThePasswordOfTheProxyAndChangesNothing() throws Exception {
        // Given
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"), Map.of("TAKHIN_UI_READ_ONLY", "true"));
                var browser = Chromium.start(directory.resolve("chromium"));
                var tab = browser.open()) {
            secure();
            int port = FreePorts.next();
            var nginx = nginx(port, withPassword(daemon.admin(1)));
            try {
                var prompts = tab.answerPrompts("proxy", "secret");

                // When
                tab.open("http://127.0.0.1:" + port + "/takhin/#/topics/t");
                logIn(tab, "guess");
                tab.awaitText("[data-test=login-problem]", "wrong user name or password");
                logIn(tab, PASSWORD);
                tab.awaitText("[data-test=record-value]", "v");
                tab.evaluate("window.old = true; location.reload()");

                // Then
                tab.await("!window.old && document.querySelector('[data-test=record-value]')");
                tab.awaitText("#state", "Healthy");
                assertEquals(1, prompts.get());
                assertEquals(List.of(), tab.texts(".action *"));
                var refusal = tab.evaluate("""
                    import('./ui/api.js')
                      .then(api => api.call('record.write', { topic: 't' }))
                      .catch(error => error.message)\
                    """);
                assertEquals("the web UI of this node is read-only", refusal.asString());
            } finally {
                nginx.destroyForcibly().onExit().join();
            }
        }
    }

    @Test
    void worksBehindTheIngressWithASessionCookieAndSaysWhenThatHasExpired() throws Exception {
        // Given
        try (var daemon = ProcessCluster.startSingle(directory.resolve("data"), certificate());
                var browser = Chromium.start(directory.resolve("chromium"));
                var tab = browser.open()) {
            secure();
            int port = FreePorts.next();
            var nginx = nginx(port, ingressWithCookie(daemon.admin(1)));
            try {
                // When
                tab.open("http://127.0.0.1:" + port + "/login#/topics/t");
                logIn(tab, PASSWORD);
                tab.awaitText("[data-test=record-value]", "v");
                tab.click("[data-test=produce]");
                tab.fill("dialog [name=value]", "through the proxy");
                tab.click("dialog [type=submit]");
                tab.click("[data-test=apply]");
                tab.awaitText("[data-test=effect]", "Done.");
                tab.click("[data-test=close]");

                // Then
                tab.awaitText("[data-test=record-value]", "through the proxy");
                tab.awaitText("[data-test=reader-state]", "2 records, from the start");

                // When
                tab.evaluate("fetch('/logout').then(response => response.status)");
                tab.click("#reader [type=submit]");

                // Then
                tab.awaitText("[data-test=reader-state]", "load the page again to log in at the proxy");
            } finally {
                nginx.destroyForcibly().onExit().join();
            }
        }
    }
}
