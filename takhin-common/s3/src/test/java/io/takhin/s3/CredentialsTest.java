package io.takhin.s3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.takhin.common.store.ObjectStores;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Roles are assumed through a fake of Amazon's token service, which also answers as the bucket. */
class CredentialsTest {

    private static final String ROLE = "arn:aws:iam::123456789012:role/backup";

    @TempDir
    private Path directory;

    private final Properties before = (Properties) System.getProperties().clone();
    private final List<String> signatures = new CopyOnWriteArrayList<>();
    private HttpServer server;
    private volatile boolean refuses;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
        System.clearProperty("aws.accessKeyId");
        System.clearProperty("aws.secretAccessKey");
        System.setProperty("aws.region", "us-east-1");
        System.setProperty("aws.endpointUrlSts", endpoint());
    }

    @AfterEach
    void stop() {
        System.setProperties(before);
        server.stop(0);
    }

    private String endpoint() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var request = new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
            var body = "";
            if (!request.startsWith("Action=")) {
                signatures.add(exchange.getRequestHeaders().getFirst("Authorization"));
            } else if (refuses) {
                body = "<ErrorResponse><Error><Code>AccessDenied</Code><Message>not"
                        + " trusted</Message></Error></ErrorResponse>";
            } else {
                body = """
                    <%1$sResponse><%1$sResult><Credentials><AccessKeyId>%1$s</AccessKeyId>
                    <SecretAccessKey>secret</SecretAccessKey><SessionToken>token</SessionToken>
                    <Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>
                    <AssumedRoleUser><Arn>%2$s</Arn></AssumedRoleUser></%1$sResult></%1$sResponse>
                    """.formatted(request.substring("Action=".length(), request.indexOf('&')), ROLE);
            }
            exchange.sendResponseHeaders(refuses ? 403 : 200, body.isEmpty() ? -1 : body.length());
            exchange.getResponseBody().write(body.getBytes(StandardCharsets.UTF_8));
        }
    }

    private void get() throws IOException {
        try (var store = ObjectStores.open("s3://bucket?endpoint=" + endpoint())) {
            store.get("key");
        }
    }

    private Path useWebIdentity() {
        var token = directory.resolve("token");
        System.setProperty("aws.webIdentityTokenFile", token.toString());
        System.setProperty("aws.roleArn", ROLE);
        return token;
    }

    @Test
    void assumesTheRoleOfAWebIdentity() throws IOException {
        // Given
        Files.writeString(useWebIdentity(), "token");

        // When
        get();

        // Then
        assertTrue(signatures.getFirst().contains("Credential=AssumeRoleWithWebIdentity/"), signatures::toString);
    }

    @Test
    void assumesTheRoleOfAProfile() throws IOException {
        // Given
        var config = Files.writeString(directory.resolve("config"), """
            [default]
            role_arn = %s
            source_profile = keys
            [profile keys]
            aws_access_key_id = plain
            aws_secret_access_key = secret
            """.formatted(ROLE));
        System.setProperty("aws.configFile", config.toString());

        // When
        get();

        // Then
        assertTrue(signatures.getFirst().contains("Credential=AssumeRole/"), signatures::toString);
    }

    @Test
    void namesTheReasonIfARoleCannotBeAssumedAndTriesNoOtherSource() throws IOException {
        // Given
        var token = useWebIdentity();
        var keys = "[default]\naws_access_key_id = other\naws_secret_access_key = secret\n";
        System.setProperty(
                "aws.sharedCredentialsFile",
                Files.writeString(directory.resolve("keys"), keys).toString());

        // When
        var unreadable = assertThrows(IOException.class, this::get);
        Files.writeString(token, "token");
        refuses = true;
        var refused = assertThrows(IOException.class, this::get);

        // Then
        assertTrue(unreadable.getMessage().contains(token.toString()), unreadable.getMessage());
        assertTrue(refused.getMessage().contains("no credentials: AccessDenied: not trusted"), refused.getMessage());
        assertEquals(List.of(), signatures);
    }
}
