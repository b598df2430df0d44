package io.takhin.daemon.security.oidc;

import io.takhin.common.config.Limit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jose4j.jwk.JsonWebKey;
import org.jose4j.jwk.JsonWebKeySet;
import org.jose4j.jwk.PublicJsonWebKey;
import org.jose4j.jwk.Use;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.lang.HashUtil;
import org.jose4j.lang.JoseException;

/** The public keys with which a provider signs tokens (RFC 7517). Immutable. */
final class KeySet {

    /** No keys. */
    static final KeySet NONE = new KeySet(List.of());

    @Limit(of = "Keys of the identity provider", value = "the new keys are refused; known keys stay in use")
    private static final int KEYS_MAX = 100;

    private final List<JsonWebKey> keys;

    /** The same key may be published under several ids. */
    private final Map<String, JsonWebKey> byThumbprint = new HashMap<>();

    private KeySet(List<JsonWebKey> keys) {
        this.keys = keys;
        keys.forEach(key -> byThumbprint.put(thumbprint(key), key));
    }

    /**
     * Parses a JSON Web Key Set. Ignores shared secrets, keys for encryption, and keys of unknown types.
     *
     * @throws IllegalArgumentException if the text is not a JSON Web Key Set
     */
    static KeySet parse(String json) {
        KeySet parsed;
        try {
            parsed = new KeySet(new JsonWebKeySet(json)
                    .getJsonWebKeys().stream()
                            .filter(key -> key instanceof PublicJsonWebKey)
                            .filter(key -> key.getUse() == null || key.getUse().equals(Use.SIGNATURE))
                            .toList());
        } catch (JoseException | RuntimeException | StackOverflowError e) {
            // Without the cause, which could quote a private key.
            throw new IllegalArgumentException("not a JSON Web Key Set");
        }
        if (parsed.keys.size() > KEYS_MAX) {
            throw new IllegalArgumentException("more than " + KEYS_MAX + " keys");
        }
        return parsed;
    }

    /** The thumbprint of the key that has signed a token; empty if none of these has. */
    Optional<String> signer(JsonWebSignature token) {
        var id = token.getKeyIdHeaderValue();
        return keys.stream()
                .filter(key -> id == null || id.equals(key.getKeyId()))
                .filter(key -> key.getAlgorithm() == null || key.getAlgorithm().equals(token.getAlgorithmHeaderValue()))
                .filter(key -> hasSigned(key, token))
                .findFirst()
                .map(KeySet::thumbprint);
    }

    private static boolean hasSigned(JsonWebKey key, JsonWebSignature token) {
        try {
            token.setKey(key.getKey());
            return token.verifySignature();
        } catch (JoseException e) {
            // The key is too short or for another algorithm, or the token has a critical header.
            return false;
        }
    }

    private static String thumbprint(JsonWebKey key) {
        return key.calculateBase64urlEncodedThumbprint(HashUtil.SHA_256);
    }

    /** Whether this set has the key with this thumbprint. */
    boolean contains(String thumbprint) {
        return byThumbprint.containsKey(thumbprint);
    }

    boolean isEmpty() {
        return keys.isEmpty();
    }

    /** The ids of the keys. */
    List<String> ids() {
        return keys.stream().map(key -> String.valueOf(key.getKeyId())).toList();
    }

    /** The JSON Web Key Set, without private parts. */
    String json() {
        return new JsonWebKeySet(keys).toJson(JsonWebKey.OutputControlLevel.PUBLIC_ONLY);
    }
}
