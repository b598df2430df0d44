package io.takhin.daemon.mirror;

import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.config.HostPort;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.regex.Pattern;
import javax.security.auth.callback.Callback;
import javax.security.auth.callback.NameCallback;
import javax.security.auth.callback.PasswordCallback;
import javax.security.auth.callback.UnsupportedCallbackException;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslAuthenticateResponseData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.message.SaslHandshakeResponseData;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.scram.internals.ScramSaslClient;

/** SASL for connections to a source. No error contains a secret, or text of the source that could repeat one. */
final class SourceLogin {

    private static final int SCRAM_STEPS = 3;
    private static final Pattern ENDLESS = Pattern.compile(",i=[0-9]{7}");

    private SourceLogin() {}

    /**
     * Checks the settings without connecting.
     *
     * @throws IllegalArgumentException with the first problem
     */
    static void check(MirrorSource source) {
        if (source.servers().isEmpty()) {
            throw new IllegalArgumentException("the source needs an address");
        }
        for (var server : source.servers()) {
            try {
                var _ = HostPort.parse(server);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException(server + " " + e.getMessage(), e);
            }
        }
        var tls = source.tls();
        if (tls != null) {
            var _ = SourceTls.context(tls);
        }
        var sasl = source.sasl();
        if (sasl != null && !MirrorSource.MECHANISMS.contains(sasl.mechanism())) {
            throw new IllegalArgumentException(
                    "unsupported SASL mechanism: expected " + String.join(", ", MirrorSource.MECHANISMS));
        }
        if (sasl != null && !sasl.tokenUrl().isEmpty() && !sasl.tokenUrl().matches("https?://[^@\\s]+")) {
            throw new IllegalArgumentException("the token endpoint must be an http or https URL without a password");
        }
        if (sasl != null && sasl.extensions() != null) {
            if (!sasl.mechanism().equals("OAUTHBEARER")) {
                throw new IllegalArgumentException("SASL extensions need the mechanism OAUTHBEARER");
            }
            sasl.extensions().forEach(SourceLogin::checkExtension);
        }
    }

    /** The syntax is that of RFC 7628, section 3.1. */
    private static void checkExtension(String name, String value) {
        if (!name.matches("[A-Za-z]+") || name.equals("auth") || !value.matches("[ -~]+")) {
            throw new IllegalArgumentException("invalid SASL extension: expected a name of letters other than auth,"
                    + " and a value of printable ASCII characters");
        }
    }

    /** Logs in. When the session expires, the broker closes the connection, and the next one logs in again. */
    static void authenticate(
            SourceConnection connection, MirrorSource.Sasl sasl, SourceTokens tokens, long deadlineNanos)
            throws IOException {
        var handshake = (SaslHandshakeResponseData)
                connection.call(new SaslHandshakeRequestData().setMechanism(sasl.mechanism()), 1, deadlineNanos);
        SourceConnection.require(handshake.errorCode(), "the login with " + sasl.mechanism());
        switch (sasl.mechanism()) {
            // RFC 4616
            case "PLAIN" -> send(connection, utf8("\0" + sasl.user() + "\0" + sasl.secret()), deadlineNanos);
            // RFC 7628
            case "OAUTHBEARER" -> {
                var token = sasl.tokenUrl().isEmpty() ? sasl.secret() : tokens.get(sasl, deadlineNanos);
                if (send(connection, bearerMessage(token, sasl), deadlineNanos).length > 0) {
                    throw new IOException("the login was refused: the token is invalid");
                }
            }
            default -> scram(connection, sasl, deadlineNanos);
        }
    }

    /** The first message of an OAUTHBEARER login. */
    static byte[] bearerMessage(String token, MirrorSource.Sasl sasl) {
        var message = new StringBuilder("n,,\1auth=Bearer " + token + "\1");
        if (sasl.extensions() != null) {
            sasl.extensions().forEach((name, value) -> message.append(name + "=" + value + "\1"));
        }
        return utf8(message + "\1");
    }

    private static void scram(SourceConnection connection, MirrorSource.Sasl sasl, long deadlineNanos)
            throws IOException {
        try {
            var client = new ScramSaslClient(
                    ScramMechanism.forMechanismName(sasl.mechanism()), callbacks -> answer(callbacks, sasl));
            var challenge = new byte[0];
            for (int step = 1; step < SCRAM_STEPS; step++) {
                challenge = send(connection, client.evaluateChallenge(challenge), deadlineNanos);
                if (ENDLESS.matcher(new String(challenge, StandardCharsets.UTF_8))
                        .find()) {
                    throw new IOException("the login was cancelled: the source demands a million iterations or more");
                }
            }
            // Checks the broker's proof that it knows the password.
            var _ = client.evaluateChallenge(challenge);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has SHA-2", e);
        }
    }

    private static void answer(Callback[] callbacks, MirrorSource.Sasl sasl) throws UnsupportedCallbackException {
        for (var callback : callbacks) {
            switch (callback) {
                case NameCallback name -> name.setName(sasl.user());
                case PasswordCallback password ->
                    password.setPassword(sasl.secret().toCharArray());
                default -> throw new UnsupportedCallbackException(callback);
            }
        }
    }

    private static byte[] send(SourceConnection connection, byte[] message, long deadlineNanos) throws IOException {
        var response = (SaslAuthenticateResponseData)
                connection.call(new SaslAuthenticateRequestData().setAuthBytes(message), 2, deadlineNanos);
        SourceConnection.require(response.errorCode(), "the login");
        return response.authBytes();
    }

    static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
