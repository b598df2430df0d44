package io.takhin.daemon.port.security;

import io.takhin.daemon.core.security.AccessToken;
import io.takhin.daemon.core.security.SecurityState;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;

/**
 * A bearer token: {@code takhin_ID.SECRET}. The cluster stores a hash of the secret under the id. The secret has 256
 * random bits. The prefix lets secret scanners recognise the token.
 */
public record TokenText(String id, String secret) {

    private static final String PREFIX = "takhin_";
    private static final int ID_BYTES = 6;
    private static final int SECRET_BYTES = 32;

    /** Maximum length of a secret; longer secrets from clients are not hashed. A generated secret has 43 characters. */
    private static final int SECRET_CHARS_MAX = 64;

    public static TokenText generate() {
        var random = new SecureRandom();
        var id = new byte[ID_BYTES];
        var secret = new byte[SECRET_BYTES];
        random.nextBytes(id);
        random.nextBytes(secret);
        return new TokenText(
                HexFormat.of().formatHex(id),
                Base64.getUrlEncoder().withoutPadding().encodeToString(secret));
    }

    /** Whether a bearer token claims to be issued by the cluster rather than by an identity provider. */
    public static boolean isOwn(String text) {
        return text.startsWith(PREFIX);
    }

    /** The stored state of a token; empty if it is invalid or expired. */
    public static Optional<AccessToken> find(String text, SecurityState state, long nowMs) {
        return parse(text)
                .flatMap(token -> Optional.ofNullable(state.tokens().get(token.id))
                        .filter(stored -> stored.expiresAtMs() > nowMs)
                        .filter(stored -> token.matches(stored.hash())));
    }

    /** The parts of a token, which are not checked; empty if the text has another form. */
    public static Optional<TokenText> parse(String text) {
        int dot = text.indexOf('.');
        return !text.startsWith(PREFIX) || dot < 0
                ? Optional.empty()
                : Optional.of(new TokenText(text.substring(PREFIX.length(), dot), text.substring(dot + 1)));
    }

    /** Whether {@code stored} is the hash of this secret. Runs in constant time. */
    public boolean matches(String stored) {
        return secret.length() <= SECRET_CHARS_MAX && MessageDigest.isEqual(ascii(stored), ascii(hash()));
    }

    /** The hash that the cluster stores. */
    public String hash() {
        try {
            return Base64.getEncoder()
                    .encodeToString(MessageDigest.getInstance("SHA-256").digest(ascii(secret)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    /** The complete token. Only for its owner. */
    public String text() {
        return PREFIX + id + "." + secret;
    }

    /** Excludes the secret. */
    @Override
    public String toString() {
        return "token " + id;
    }
}
