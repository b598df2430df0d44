package io.takhin.cli.client;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.common.json.JsonFormatException;
import io.takhin.common.json.RecordJson;
import java.util.Base64;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * A token that is requested when it is first needed. A JSON Web Token is requested again after half of its remaining
 * time, so that a command can run for longer than one is valid. If that fails, the old one is used until it expires.
 * Thread-safe.
 */
public final class RenewedToken implements Supplier<String> {

    private static final long INTERVAL_MIN_MS = 1000;

    private final Supplier<String> source;
    private final LongSupplier clockMs;

    // Guarded by this.
    private String token = "";
    private long expiresAtMs = Long.MIN_VALUE;
    private long renewAtMs = Long.MIN_VALUE;

    /**
     * The claim of a token that matters here.
     *
     * @param exp the expiry time, in seconds since the epoch
     */
    public record Claims(double exp) {}

    /** {@code source} throws a {@link TakhinException} if it has no token. */
    RenewedToken(Supplier<String> source, LongSupplier clockMs) {
        this.source = source;
        this.clockMs = clockMs;
    }

    /** The expiry time that a JSON Web Token states, in ms since the epoch; empty for other tokens. */
    public static OptionalLong expiry(String token) {
        var parts = token.split("\\.", -1);
        if (parts.length != 3) {
            return OptionalLong.empty();
        }
        try {
            var claims =
                    RecordJson.read(Base64.getUrlDecoder().decode(parts[1]), Claims.class, RecordJson.Unknown.IGNORE);
            return OptionalLong.of((long) (claims.exp * 1000));
        } catch (IllegalArgumentException | JsonFormatException e) {
            return OptionalLong.empty();
        }
    }

    @Override
    public synchronized String get() {
        if (clockMs.getAsLong() >= renewAtMs) {
            try {
                token = checked(source.get().strip());
                expiresAtMs = expiry(token).orElse(Long.MAX_VALUE);
            } catch (TakhinException e) {
                if (clockMs.getAsLong() >= expiresAtMs) {
                    throw e;
                }
            }
            long now = clockMs.getAsLong();
            renewAtMs = now + Math.max(INTERVAL_MIN_MS, (expiresAtMs - now) / 2);
        }
        return token;
    }

    /** Checks that the token is safe to use in an HTTP header. */
    private static String checked(String token) {
        boolean valid = !token.isEmpty();
        for (int i = 0; i < token.length(); i++) {
            valid &= token.charAt(i) > ' ' && token.charAt(i) <= '~';
        }
        if (!valid) {
            throw TakhinException.of(ErrorCode.USAGE, "invalid token: expected one line without spaces")
                    .withHint("check the token's file or command: TAKHIN_TOKEN_FILE, or takhin context show");
        }
        return token;
    }
}
