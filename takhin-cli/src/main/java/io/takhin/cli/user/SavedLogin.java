package io.takhin.cli.user;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.FileErrors;
import io.takhin.common.error.TakhinException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What a command uses to connect to a cluster.
 *
 * @param token the token, empty to connect without a login
 * @param authority the certificate of the cluster's CA in PEM, empty for plain connections
 */
public record SavedLogin(String token, String authority) {

    /** No login. */
    public static final SavedLogin NONE = new SavedLogin("", "");

    /**
     * The login that TAKHIN_TOKEN_FILE and TAKHIN_CA_FILE name. {@code stored} is called unless both are set.
     *
     * @throws TakhinException with USAGE if a file can't be read
     */
    public static SavedLogin of(Map<String, String> env, Supplier<SavedLogin> stored) {
        var token = named(env.getOrDefault("TAKHIN_TOKEN_FILE", "")).map(String::strip);
        var authority = named(env.getOrDefault("TAKHIN_CA_FILE", ""));
        var kept = token.isPresent() && authority.isPresent() ? NONE : stored.get();
        return new SavedLogin(token.orElse(kept.token), authority.orElse(kept.authority));
    }

    private static Optional<String> named(String file) {
        if (file.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of(Files.readString(Path.of(file)));
        } catch (IOException e) {
            throw TakhinException.of(ErrorCode.USAGE, "can't read " + file + ": " + FileErrors.reason(e), e);
        }
    }

    /** Omits the token. */
    @Override
    public String toString() {
        return token.isEmpty() ? "no login" : "a login";
    }
}
