package io.takhin.daemon.security.oidc;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.admin.client.ServerTrust;
import io.takhin.common.error.AdminError;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.oidc.ProviderClient;
import io.takhin.common.security.Acl;
import io.takhin.daemon.app.settings.OidcSettings;
import io.takhin.daemon.core.security.SecurityState;
import io.takhin.daemon.port.security.IneffectiveAcls;
import io.takhin.daemon.port.security.ProviderUser;
import io.takhin.daemon.security.ClusterCa;
import io.takhin.daemon.security.NodeCertificates;
import io.takhin.daemon.tls.NodeName;
import io.takhin.testing.FakeProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class OidcProviderTest {

    @TempDir
    private Path directory;

    private final FakeProvider fake = FakeProvider.start();
    private final List<OidcProvider> started = new ArrayList<>();
    private volatile Duration later = Duration.ZERO;

    OidcProviderTest() throws IOException {}

    @AfterEach
    void stop() {
        started.forEach(OidcProvider::close);
        fake.close();
    }

    private OidcProvider start(String issuer, @Nullable Supplier<String> keysFile) {
        var config = OidcConfigs.of("issuer=" + issuer, "audience=takhin", "groupsClaim=groups");
        return start(new OidcProvider.Settings(config, new ProviderClient(issuer, null), keysFile, null, null));
    }

    private OidcProvider start(OidcProvider.Settings settings) {
        var provider = new OidcProvider(
                settings, directory.resolve("keys"), () -> Instant.now().plus(later));
        started.add(provider);
        provider.start();
        return provider;
    }

    private static ProviderUser user(CompletableFuture<ProviderUser> verified) throws Exception {
        return verified.get(1, TimeUnit.MINUTES);
    }

    private static AdminError error(CompletableFuture<ProviderUser> verified) {
        var failure = assertThrows(ExecutionException.class, () -> user(verified));
        return assertInstanceOf(TakhinException.class, failure.getCause()).error();
    }

    @Test
    void acceptsANewKeyDuringAFloodOfUnknownOnesWithFewRequests() throws Exception {
        // Given
        var provider = start(fake.issuer(), null);
        var oldToken = fake.token("alice");
        var old = user(provider.verify(oldToken));
        fake.publish("second");
        var valid = fake.token("bob");
        var rest = valid.substring(valid.indexOf('.'));
        long startNs = System.nanoTime();
        int before = fake.keyRequests();

        // When
        var flood = IntStream.range(0, 1000)
                .mapToObj(id -> FakeProvider.encoded("{\"alg\":\"RS256\",\"kid\":\"" + id + "\"}") + rest)
                .map(provider::verify)
                .toList();
        var rotated = provider.verify(valid);

        // Then
        assertEquals("oidc:bob", user(rotated).name());
        flood.forEach(
                forged -> assertEquals(ErrorCode.UNAUTHENTICATED, error(forged).code()));
        long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);
        assertTrue(fake.keyRequests() - before <= 2 + seconds / 2, fake.keyRequests() + " requests");
        assertFalse(provider.isValid(old), "its key was withdrawn");
    }

    @Test
    void addsTheAudienceToTheAddressAtWhichUsersOfTheWebUiLogIn() throws Exception {
        for (var audience : List.of("", "api://takhin")) {
            // Given
            var config =
                    OidcConfigs.of("issuer=" + fake.issuer(), "audience=a", "uiClientId=ui", "uiAudience=" + audience);
            var settings = OidcSettings.of(config).orElseThrow();
            try (var provider = new OidcProvider(settings, directory.resolve("keys"), InstantSource.system())) {
                // When
                var described = provider.forWebUi().get(1, TimeUnit.MINUTES).orElseThrow();

                // Then
                assertEquals(
                        fake.issuer() + "/authorize" + (audience.isEmpty() ? "" : "?audience=api%3A%2F%2Ftakhin"),
                        described.authorizationEndpoint());
            }
        }
    }

    @Test
    void usesKnownKeysAfterARestartWhileTheProviderIsDown() throws Exception {
        // Given
        var token = fake.token("alice");
        user(start(fake.issuer(), null).verify(token));
        started.getFirst().close();
        fake.down(true);

        // When
        var provider = start(fake.issuer(), null);

        // Then
        var unknown = error(provider.verify(FakeProvider.signed("second", fake.claims("bob"))));
        assertEquals(ErrorCode.UNREACHABLE, unknown.code());
        var user = user(provider.verify(token));
        assertTrue(provider.isValid(user));

        // When
        later = Duration.ofHours(2);

        // Then
        assertFalse(provider.isValid(user));
        assertEquals("the token has expired", error(provider.verify(token)).message());
    }

    @Test
    void reportsThatItHasNoKeysUntilTheProviderIsBack() throws Exception {
        // Given: the keys of another issuer
        new StoredKeys(directory.resolve("keys"), "https://other").write(KeySet.parse(fake.keySet()));
        fake.down(true);
        var provider = start(fake.issuer(), null);

        // When, Then
        assertEquals(
                ErrorCode.UNREACHABLE,
                error(provider.verify(fake.token("alice"))).code());
        assertTrue(provider.problem().orElseThrow().endsWith("status 503"), provider.problem()::toString);

        // When
        fake.down(false);

        // Then
        assertEquals("oidc:alice", user(provider.verify(fake.token("alice"))).name());
        assertEquals(Optional.empty(), provider.problem());
    }

    @Test
    void reportsOldKeysOnlyAfterLoadsHaveFailedForSomeTime() throws Exception {
        for (var tolerance : List.of(Duration.ZERO, Duration.ofHours(1))) {
            // Given
            var timing = new KeyRefresh.Timing(Duration.ofHours(1), Duration.ZERO, tolerance);
            try (var refresh = new KeyRefresh(KeySet.parse(fake.keySet()), () -> KeySet.parse("<html>"), timing)) {
                refresh.start();

                // When
                assertFalse(refresh.refresh().get(1, TimeUnit.MINUTES));

                // Then
                assertEquals(tolerance.isZero(), refresh.problem().isPresent());
                assertFalse(refresh.keys().isEmpty());
            }
        }
    }

    @Test
    void takesKeysFromAFileWithoutRequests() throws Exception {
        // Given
        var provider = start(fake.issuer(), fake::keySet);
        user(provider.verify(fake.token("alice")));

        // When
        fake.publish("second");

        // Then
        assertEquals("oidc:alice", user(provider.verify(fake.token("alice"))).name());
        assertEquals(0, fake.keyRequests());
        assertFalse(Files.exists(directory.resolve("keys")));
    }

    @Test
    void refusesTheMetadataOfAnotherIssuer() {
        // Given
        var client = new ProviderClient(fake.issuer() + "/", null);

        // When
        var error = assertThrows(TakhinException.class, client::discover).error();

        // Then
        assertTrue(error.message().contains("its issuer is \"" + fake.issuer() + "\""), error.message());
    }

    @Test
    void getsNoKeysWithoutTlsFromAnotherMachine() {
        // Given
        var client = new ProviderClient(fake.issuer(), null);

        // When, Then
        for (var address : List.of("http://192.0.2.1/keys", "file:///etc/passwd", "http://127.0.0.1.example/")) {
            var metadata = new ProviderClient.Metadata(fake.issuer(), address, null, null);
            var error = assertThrows(TakhinException.class, () -> client.keys(metadata))
                    .error();
            assertTrue(error.message().contains("jwks_uri in its metadata"), error.message());
        }
    }

    @Test
    void trustsAPrivateCaOnlyIfItIsConfiguredAndForTheRightHost() throws Exception {
        // Given
        var ca = ClusterCa.create("provider", Instant.now());
        var trust = ServerTrust.of(ca.certificate());
        for (var host : List.of("127.0.0.1", "id.example")) {
            var certificates = NodeCertificates.open(
                    directory.resolve(host), Set.of(host), Duration.ofDays(1), InstantSource.system());
            certificates.renew(ca, new NodeName("provider", 1));
            try (var secured = FakeProvider.start(certificates.context().orElseThrow())) {
                var client = new ProviderClient(secured.issuer(), trust);

                // When, Then
                assertThrows(TakhinException.class, new ProviderClient(secured.issuer(), null)::discover);
                if (host.equals("127.0.0.1")) {
                    assertEquals(secured.keySet(), client.keys(client.discover()));
                } else {
                    assertThrows(TakhinException.class, client::discover);
                }
            }
        }
    }

    @Test
    void closesTheConnectionToAProviderThatNeverAnswers() throws Exception {
        try (var silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            // When
            var client = new ProviderClient("http://127.0.0.1:" + silent.getLocalPort(), null);
            var error = assertThrows(TakhinException.class, client::discover).error();

            // Then
            assertTrue(error.message().endsWith("timed out after 10s"), error.message());
            try (var socket = silent.accept()) {
                socket.setSoTimeout(30_000);
                assertTrue(socket.getInputStream().readAllBytes().length > 0);
            }
        }
    }

    @Test
    void getsKeysFromTheirOwnAddressWithTheTokenThatTheFileHasNow() throws Exception {
        // Given
        var issuer = "http://adfs.example.com/adfs/services/trust";
        var file = Files.writeString(directory.resolve("token"), "expired\n");
        fake.protectKeys("current");
        var provider = start(OidcSettings.of(OidcConfigs.of(
                        "issuer=" + issuer,
                        "audience=takhin",
                        "keysUrl=" + fake.issuer() + "/keys",
                        "keysTokenFile=" + file,
                        "uiIssuer=" + fake.issuer(),
                        "uiClientId=ui"))
                .orElseThrow());
        var token = FakeProvider.signed("first", fake.claims("alice").replace(fake.issuer(), issuer));
        var refused = error(provider.verify(token));

        // When
        Files.writeString(file, "current\n");

        // Then
        assertEquals(ErrorCode.UNREACHABLE, refused.code());
        assertEquals("oidc:alice", user(provider.verify(token)).name());
        assertEquals(
                ErrorCode.UNAUTHENTICATED,
                error(provider.verify(fake.token("alice"))).code());
        assertEquals(
                fake.issuer() + "/authorize",
                provider.forWebUi().get(1, TimeUnit.MINUTES).orElseThrow().authorizationEndpoint());
    }

    @Test
    void reportsADenialForAGroupWhileNoTokenHasHadOne() throws Exception {
        // Given
        var provider = start(fake.issuer(), null);
        var denial = List.of(new Acl(
                "Group:interns",
                Acl.Permission.DENY,
                Acl.Operation.ALL,
                Acl.ResourceType.TOPIC,
                Acl.Pattern.LITERAL,
                "payroll",
                Acl.ANY));
        var acls = new IneffectiveAcls(SecurityState.NONE, Optional.of(provider));

        // When
        user(provider.verify(fake.token("alice")));
        var before = acls.among(denial).toString();
        user(provider.verify(fake.token("bob", "former interns")));

        // Then
        assertTrue(before.contains("has had a group in the claim groups"), before);
        assertEquals(List.of(), acls.among(denial));

        // When
        var joined = fake.claims("carol").replace("[]", "\"staff,interns\"");
        user(provider.verify(FakeProvider.signed("first", joined)));

        // Then
        assertTrue(acls.among(denial).toString().contains("must be an array"));
    }
}
