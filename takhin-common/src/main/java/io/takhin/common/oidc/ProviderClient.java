package io.takhin.common.oidc;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.takhin.common.admin.client.ServerTrust;
import io.takhin.common.config.Limit;
import io.takhin.common.error.Causes;
import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.JsonName;
import io.takhin.common.json.RecordJson;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.InetAddress;
import java.net.URI;
import java.net.URISyntaxException;
import java.net.URLEncoder;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to an identity provider. They use TLS unless they stay on this machine, and follow no redirects.
 * Thread-safe. Each request blocks for at most {@value #TIMEOUT_S} seconds, and throws a {@link TakhinException} with
 * UNREACHABLE if the provider gives no valid reply.
 */
public final class ProviderClient {

    @Limit(of = "Seconds for a request to the identity provider", value = "the request fails; known keys stay in use")
    private static final int TIMEOUT_S = 10;

    @Limit(of = "Bytes of a reply of the identity provider", value = "the request fails; known keys stay in use")
    private static final int REPLY_BYTES_MAX = 1 << 20;

    private static final int QUOTED_CHARS_MAX = 200;

    /** The accepted media types of a key set. Kubernetes serves only the second one (RFC 7517, section 8.5.1). */
    private static final String KEY_TYPES = "application/json, application/jwk-set+json";

    private final String issuer;
    private final @Nullable ServerTrust trust;

    /** What a provider publishes about itself (OpenID Connect Discovery 1.0, section 3). */
    public record Metadata(
            String issuer,
            @JsonName("jwks_uri") @Nullable String keys,
            @JsonName("authorization_endpoint") @Nullable String authorization,
            @JsonName("token_endpoint") @Nullable String token)
            implements JsonName.Enabled {}

    /**
     * A client that is registered at the provider.
     *
     * @param secret null for a public client
     */
    public record Registration(String id, @Nullable String secret) {

        /** Omits the secret. */
        @Override
        public String toString() {
            return "client " + id;
        }
    }

    /** The reply of the token endpoint (RFC 6749, sections 5.1 and 5.2). */
    public record TokenReply(
            @JsonName("access_token") @Nullable String token,
            @Nullable String error,
            @JsonName("error_description") @Nullable String description)
            implements JsonName.Enabled {

        /** Omits the token. */
        @Override
        public String toString() {
            return "a reply of the token endpoint";
        }
    }

    private static final class Response {
        private final int status;
        private final byte[] body;

        private Response(int status, byte[] body) {
            this.status = status;
            this.body = body;
        }
    }

    /**
     * Creates a client; sends nothing.
     *
     * @param trust the CAs of the provider's certificate; null for the public ones
     * @throws IllegalArgumentException as {@link #address}
     */
    public ProviderClient(String issuer, @Nullable ServerTrust trust) {
        this.issuer = address(issuer).toString();
        this.trust = trust;
    }

    /**
     * Parses an address of a provider.
     *
     * @throws IllegalArgumentException unless it has the scheme https, or http and a loopback host
     */
    public static URI address(String text) {
        try {
            var address = new URI(text);
            if (address.getHost() != null
                    && address.getUserInfo() == null
                    && address.getFragment() == null
                    && ("https".equals(address.getScheme())
                            || ("http".equals(address.getScheme()) && isLoopback(address.getHost())))) {
                return address;
            }
        } catch (URISyntaxException e) {
            // Reported below, without the text, which may contain a password.
        }
        throw new IllegalArgumentException(
                "expected an address such as https://id.example.com; http is allowed only on loopback");
    }

    private static boolean isLoopback(String host) {
        try {
            return host.equals("localhost") || InetAddress.ofLiteral(host).isLoopbackAddress();
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Requests the provider's metadata, and checks that it is that of the issuer. */
    public Metadata discover() {
        var address = issuer.replaceFirst("/$", "") + "/.well-known/openid-configuration";
        var metadata = parsed(address, get(address), Metadata.class);
        if (!metadata.issuer().equals(issuer)) {
            throw failed(address, "its issuer is " + quoted(metadata.issuer()) + ", not " + quoted(issuer));
        }
        return metadata;
    }

    /** Requests the provider's keys, a JSON Web Key Set (RFC 7517). */
    public String keys(Metadata metadata) {
        return keys(endpoint("jwks_uri", metadata.keys()), Map.of("Accept", KEY_TYPES));
    }

    /**
     * Requests a JSON Web Key Set directly from the address for which this client was created.
     *
     * @param token a bearer token, null for none
     */
    public String keysAtAddress(@Nullable String token) {
        // The JDK would quote an invalid header in its exception.
        if (token != null && !token.matches("\\p{Graph}+")) {
            throw failed(issuer, "the bearer token is empty, or has white space");
        }
        return keys(
                issuer,
                token == null
                        ? Map.of("Accept", KEY_TYPES)
                        : Map.of("Accept", KEY_TYPES, "Authorization", "Bearer " + token));
    }

    private String keys(String address, Map<String, String> headers) {
        return new String(body(address, send(address, headers, null)), UTF_8);
    }

    /**
     * The address at which users log in.
     *
     * @param audience added as a parameter unless it is empty
     */
    public String authorizationEndpoint(Metadata metadata, String audience) {
        var address = endpoint("authorization_endpoint", metadata.authorization());
        return audience.isEmpty()
                ? address
                : address + (address.contains("?") ? "&" : "?") + "audience=" + encoded(audience);
    }

    /**
     * Requests an access token.
     *
     * @param grant the parameters of the grant, with {@code grant_type}
     * @throws TakhinException with UNAUTHENTICATED if the provider refuses it
     */
    public String token(Metadata metadata, Registration client, Map<String, String> grant) {
        var address = endpoint("token_endpoint", metadata.token());
        var form = new HashMap<>(grant);
        var headers = new HashMap<>(Map.of("Content-Type", "application/x-www-form-urlencoded"));
        if (client.secret() == null) {
            form.put("client_id", client.id());
        } else {
            var basic = encoded(client.id()) + ":" + encoded(client.secret());
            headers.put("Authorization", "Basic " + Base64.getEncoder().encodeToString(basic.getBytes(UTF_8)));
        }
        var body = form.entrySet().stream()
                .map(field -> field.getKey() + "=" + encoded(field.getValue()))
                .collect(Collectors.joining("&"));
        var response = send(address, headers, body);
        boolean refused = response.status == HttpURLConnection.HTTP_BAD_REQUEST
                || response.status == HttpURLConnection.HTTP_UNAUTHORIZED
                || response.status == HttpURLConnection.HTTP_FORBIDDEN;
        if (refused) {
            throw TakhinException.of(
                    ErrorCode.UNAUTHENTICATED,
                    "the identity provider refused a token for " + client + ": " + refusal(response));
        }
        var token = parsed(address, body(address, response), TokenReply.class).token();
        if (token == null) {
            throw failed(address, "the reply has no access token");
        }
        return token;
    }

    private static String refusal(Response response) {
        try {
            var reply = RecordJson.read(response.body, TokenReply.class, RecordJson.Unknown.IGNORE);
            return quoted(reply.error() + (reply.description() == null ? "" : ": " + reply.description()));
        } catch (JsonFormatException e) {
            return "status " + response.status;
        }
    }

    private String endpoint(String name, @Nullable String address) {
        try {
            return address(Objects.requireNonNullElse(address, "")).toString();
        } catch (IllegalArgumentException e) {
            throw failed(issuer, name + " in its metadata: " + e.getMessage());
        }
    }

    private byte[] get(String address) {
        return body(address, send(address, Map.of(), null));
    }

    private static byte[] body(String address, Response response) {
        if (response.status != HttpURLConnection.HTTP_OK) {
            throw failed(address, "status " + response.status);
        }
        return response.body;
    }

    private static <T> T parsed(String address, byte[] json, Class<T> type) {
        try {
            return RecordJson.read(json, type, RecordJson.Unknown.IGNORE);
        } catch (JsonFormatException e) {
            // The parser's message could quote a token.
            throw failed(address, "the reply is not the expected JSON");
        }
    }

    /**
     * Sends a request on a virtual thread to limit its total time, because the connection has timeouts only for single
     * reads. Interrupting a virtual thread closes its socket.
     */
    private Response send(String address, Map<String, String> headers, @Nullable String form) {
        var request = new FutureTask<>(() -> exchange(address, headers, form));
        Thread.ofVirtual().name("takhin-oidc-request").start(request);
        try {
            return request.get(TIMEOUT_S, TimeUnit.SECONDS);
        } catch (ExecutionException e) {
            var cause = Objects.requireNonNullElse(e.getCause(), e);
            throw failed(address, cause.getClass().getSimpleName() + ": " + Causes.text(cause));
        } catch (TimeoutException e) {
            throw failed(address, "timed out after " + TIMEOUT_S + "s");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw failed(address, "interrupted");
        } finally {
            request.cancel(true);
        }
    }

    private Response exchange(String address, Map<String, String> headers, @Nullable String form) throws IOException {
        var connection = (HttpURLConnection) URI.create(address).toURL().openConnection();
        if (trust != null && connection instanceof HttpsURLConnection secured) {
            secured.setSSLSocketFactory(trust.sockets());
        }
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "application/json");
        headers.forEach(connection::setRequestProperty);
        try {
            if (form != null) {
                connection.setDoOutput(true);
                try (var out = connection.getOutputStream()) {
                    out.write(form.getBytes(UTF_8));
                }
            }
            int status = connection.getResponseCode();
            try (var in =
                    status == HttpURLConnection.HTTP_OK ? connection.getInputStream() : connection.getErrorStream()) {
                var body = in == null ? new byte[0] : in.readNBytes(REPLY_BYTES_MAX + 1);
                if (body.length > REPLY_BYTES_MAX) {
                    throw new IOException("the reply is larger than " + REPLY_BYTES_MAX + " bytes");
                }
                return new Response(status, body);
            }
        } finally {
            connection.disconnect();
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, UTF_8);
    }

    private static String quoted(String text) {
        var start = text.substring(0, Math.min(text.length(), QUOTED_CHARS_MAX));
        return '"' + start.replaceAll("\\p{Cntrl}", " ") + '"';
    }

    private static TakhinException failed(String address, String problem) {
        return TakhinException.of(
                ErrorCode.UNREACHABLE, "identity provider at " + address.replaceFirst("[?].*", "") + ": " + problem);
    }
}
