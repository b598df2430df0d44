package io.takhin.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;

/**
 * An identity provider that signs whatever a test asks for, with the JDK alone. It serves discovery, its keys and the
 * client credentials grant on the loopback address. Thread-safe.
 */
public final class FakeProvider implements AutoCloseable {

    /** The audience of its tokens. */
    public static final String AUDIENCE = "takhin";

    /** The secret of all clients. */
    public static final String SECRET = "open sesame";

    private static final Map<String, KeyPair> KEYS = new ConcurrentHashMap<>();

    private final HttpServer server;
    private final String issuer;
    private final AtomicInteger keyRequests = new AtomicInteger();
    private final AtomicInteger grants = new AtomicInteger();
    private volatile List<String> published = List.of("first");
    private volatile boolean down;
    private volatile String keysToken = "";
    private volatile String lastGrant = "";
    private volatile Duration lifetime = Duration.ofHours(1);

    private FakeProvider(HttpServer server, String scheme) {
        this.server = server;
        this.issuer = scheme + "://127.0.0.1:" + server.getAddress().getPort() + "/realm";
        server.createContext("/realm", this::answer);
        server.start();
    }

    /** Starts a provider without TLS. */
    public static FakeProvider start() throws IOException {
        return new FakeProvider(
                HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0), "http");
    }

    /** Starts a provider with TLS. */
    public static FakeProvider start(SSLContext tls) throws IOException {
        var server = HttpsServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(tls));
        return new FakeProvider(server, "https");
    }

    public String issuer() {
        return issuer;
    }

    /** Publishes the keys with these ids. The first one signs new tokens. */
    public void publish(String... ids) {
        published = List.of(ids);
    }

    /** Requires a bearer token for its keys. */
    public void protectKeys(String token) {
        keysToken = token;
    }

    /** Sets whether all requests fail. */
    public void down(boolean isDown) {
        down = isDown;
    }

    /** Sets for how long new tokens are valid. */
    public void lifetime(Duration valid) {
        lifetime = valid;
    }

    /** How often its keys were requested. */
    public int keyRequests() {
        return keyRequests.get();
    }

    /** How many tokens clients have got from it. */
    public int grants() {
        return grants.get();
    }

    /** The parameters of the last request for a token, sorted and still encoded. */
    public List<String> lastGrant() {
        return Arrays.stream(lastGrant.split("&", -1)).sorted().toList();
    }

    /** The claims of a valid token, as JSON. */
    public String claims(String user, String... groups) {
        var names = Arrays.stream(groups).map(group -> '"' + group + '"').collect(Collectors.joining(","));
        return "{\"iss\":\"%s\",\"aud\":\"%s\",\"sub\":\"%s\",\"groups\":[%s],\"exp\":%d}"
                .formatted(issuer, AUDIENCE, user, names, System.currentTimeMillis() / 1000 + lifetime.toSeconds());
    }

    /** A valid token. */
    public String token(String user, String... groups) {
        return signed(published.getFirst(), claims(user, groups));
    }

    /** A token with these claims, signed with the key of this id, whether or not that is published. */
    public static String signed(String keyId, String claims) {
        return signed(keyId, "{\"alg\":\"RS256\",\"kid\":\"" + keyId + "\"}", claims);
    }

    /**
     * Returns a token with this header and these claims, signed with the key of this id, whether or not that key is
     * published.
     */
    public static String signed(String keyId, String header, String claims) {
        var content = encoded(header) + "." + encoded(claims);
        try {
            var signature = Signature.getInstance("SHA256withRSA");
            signature.initSign(key(keyId).getPrivate());
            signature.update(content.getBytes(UTF_8));
            return content + "." + encoded(signature.sign());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The key with this id, the same for all providers. */
    public static KeyPair key(String id) {
        return KEYS.computeIfAbsent(id, _ -> {
            try {
                var generator = KeyPairGenerator.getInstance("RSA");
                generator.initialize(2048);
                return generator.generateKeyPair();
            } catch (GeneralSecurityException e) {
                throw new IllegalStateException(e);
            }
        });
    }

    /** The public key with this id as a JSON Web Key. */
    public static String webKey(String id) {
        var key = (RSAPublicKey) key(id).getPublic();
        return "{\"kty\":\"RSA\",\"kid\":\"%s\",\"n\":\"%s\",\"e\":\"%s\"}"
                .formatted(id, encoded(key.getModulus()), encoded(key.getPublicExponent()));
    }

    /** The published keys as a JSON Web Key Set. */
    public String keySet() {
        return published.stream().map(FakeProvider::webKey).collect(Collectors.joining(",", "{\"keys\":[", "]}"));
    }

    /** Encodes a text as a part of a token. */
    public static String encoded(String text) {
        return encoded(text.getBytes(UTF_8));
    }

    /** Encodes bytes as a part of a token. */
    public static String encoded(byte[] bytes) {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String encoded(BigInteger number) {
        var bytes = number.toByteArray();
        return encoded(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            var body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
            switch (down ? "" : exchange.getRequestURI().getPath()) {
                case "/realm/.well-known/openid-configuration" -> respond(exchange, 200, """
                    {"issuer":"%1$s","jwks_uri":"%1$s/keys","token_endpoint":"%1$s/token",
                     "authorization_endpoint":"%1$s/authorize"}\
                    """.formatted(issuer));
                case "/realm/keys" -> {
                    keyRequests.incrementAndGet();
                    keys(exchange);
                }
                case "/realm/token" -> {
                    lastGrant = body;
                    grant(exchange);
                }
                default -> respond(exchange, 503, "{}");
            }
        }
    }

    /** Serves the key set, and checks the request's headers as strictly as the Kubernetes API server does. */
    private void keys(HttpExchange exchange) throws IOException {
        var headers = exchange.getRequestHeaders();
        if (!keysToken.isEmpty() && !("Bearer " + keysToken).equals(headers.getFirst("Authorization"))) {
            respond(exchange, 401, "{}");
        } else if ("application/json".equals(headers.getFirst("Accept"))) {
            respond(exchange, 406, "{}");
        } else {
            respond(exchange, 200, keySet());
        }
    }

    private void grant(HttpExchange exchange) throws IOException {
        var header = exchange.getRequestHeaders().getFirst("Authorization");
        var login = header == null
                ? ""
                : new String(Base64.getDecoder().decode(header.substring("Basic ".length())), UTF_8);
        if (login.replace('+', ' ').endsWith(":" + SECRET)) {
            grants.incrementAndGet();
            respond(exchange, 200, "{\"access_token\":\"" + token(login.substring(0, login.indexOf(':'))) + "\"}");
        } else {
            respond(exchange, 401, "{\"error\":\"invalid_client\"}");
        }
    }

    private static void respond(HttpExchange exchange, int status, String json) throws IOException {
        var bytes = json.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, bytes.length);
        exchange.getResponseBody().write(bytes);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
