package io.takhin.daemon.port.security;

import io.takhin.common.config.Limit;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.security.ScramKeys;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Derives and compares the stored keys of passwords. A hash takes some milliseconds of CPU time, whatever the password.
 * It runs on threads of its own, never on one that serves requests. Thread-safe.
 *
 * <p>The futures fail with a {@link TakhinException} with OVERLOADED if too many hashes are queued.
 */
public interface PasswordKeys {

    /** Maximum length of a password, in UTF-16 units. Longer ones are never hashed. */
    @Limit(of = "Characters of a password", value = "refused; a login fails")
    int CHARS_MAX = 1024;

    /**
     * The keys of a new password for each of Kafka's SCRAM mechanisms, by name, with new salts.
     *
     * @param password 1 to {@value #CHARS_MAX} characters
     */
    CompletableFuture<Map<String, ScramKeys>> derive(String password);

    /**
     * Whether a password matches the keys of a user. Takes the same time for a wrong one and for an unknown user, who
     * has no keys.
     */
    CompletableFuture<Boolean> matches(Map<String, ScramKeys> keys, String password);
}
