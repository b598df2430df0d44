package io.takhin.daemon.security.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.takhin.daemon.app.settings.OidcSettings;
import io.takhin.daemon.tls.Pem;
import io.takhin.junit.process.FreePorts;
import io.takhin.testing.FakeProvider;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tokens of service accounts from a real API server with its default permissions. Skipped unless kube-apiserver and
 * etcd are on the PATH.
 */
@Tag("soak")
class KubernetesTokensIT {
    private static final String ISSUER = "https://kubernetes.default.svc.cluster.local";
    private static final String ACCOUNTS = "/api/v1/namespaces/default/serviceaccounts";

    private final List<Process> servers = new ArrayList<>();

    @TempDir
    private Path directory;

    private String address;

    @AfterEach
    void stop() {
        servers.forEach(server -> server.destroyForcibly().onExit().join());
    }

    @Test
    void aServiceAccountLogsInWithItsNamespaceAsItsGroup() throws Exception {
        // Given
        assumeTrue(shell("command -v kube-apiserver && command -v etcd").start().waitFor() == 0, "no kube-apiserver");
        start();
        var ownToken = Files.writeString(directory.resolve("own"), token(ISSUER));
        var settings = OidcSettings.of(OidcConfigs.of(
                "issuer=" + ISSUER,
                "audience=takhin",
                "groupsClaim=kubernetes.io.namespace",
                "keysUrl=" + address + "/openid/v1/jwks",
                "keysTokenFile=" + ownToken,
                "caFile=" + directory.resolve("apiserver.crt")));
        try (var provider =
                new OidcProvider(settings.orElseThrow(), directory.resolve("keys"), InstantSource.system())) {
            provider.start();

            // When
            var user = provider.verify(token("takhin")).get(1, TimeUnit.MINUTES);
            var forAnother = provider.verify(token(ISSUER));

            // Then
            assertEquals("oidc:system:serviceaccount:default:shop", user.name());
            assertEquals(Set.of("default"), user.groups());
            assertThrows(ExecutionException.class, () -> forAnother.get(1, TimeUnit.MINUTES));
        }
    }

    private void start() throws Exception {
        int port = FreePorts.next();
        var etcd = "http://127.0.0.1:" + FreePorts.next();
        address = "https://127.0.0.1:" + port;
        Files.writeString(
                directory.resolve("signing.pem"),
                Pem.block("PRIVATE KEY", FakeProvider.key("first").getPrivate().getEncoded()));
        Files.writeString(directory.resolve("users.csv"), "secret,admin,1,system:masters\n");
        for (var command : List.of(
                "etcd --listen-client-urls %1$s --advertise-client-urls %1$s --listen-peer-urls http://127.0.0.1:%2$d"
                        .formatted(etcd, FreePorts.next()),
                """
                kube-apiserver --etcd-servers %s --secure-port %d --service-account-issuer %s --cert-dir . \
                --bind-address 127.0.0.1 --advertise-address 127.0.0.1 --endpoint-reconciler-type none \
                --service-account-key-file signing.pem --service-account-signing-key-file signing.pem \
                --token-auth-file users.csv --authorization-mode RBAC
                """.formatted(etcd, port, ISSUER))) {
            servers.add(shell("exec " + command)
                    .redirectError(directory.resolve(servers.size() + ".log").toFile())
                    .start());
        }
        curl("--retry 120 --retry-delay 1 --retry-all-errors", "/readyz");
        curl("--retry 30 --retry-all-errors --json '{\"metadata\":{\"name\":\"shop\"}}'", ACCOUNTS);
    }

    private String token(String audience) throws Exception {
        return curl("--json '{\"spec\":{\"audiences\":[\"" + audience + "\"]}}'", ACCOUNTS + "/shop/token")
                .replaceFirst("(?s).*\"token\": *\"([^\"]+)\".*", "$1");
    }

    private String curl(String options, String path) throws Exception {
        var process = shell("curl -fs --noproxy '*' --cacert apiserver.crt --oauth2-bearer secret " + options + " "
                        + address + path)
                .start();
        var body = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), Files.readString(directory.resolve("1.log")));
        return body;
    }

    private ProcessBuilder shell(String command) {
        return new ProcessBuilder("sh", "-c", command).directory(directory.toFile());
    }
}
