package io.takhin.daemon.port.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.security.ScramKeys;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class PasswordLoginsTest {

    /** Hashes that complete when the test says so. */
    private static final class Hashes implements PasswordKeys {

        private final List<String> passwords = new ArrayList<>();
        private final List<CompletableFuture<Boolean>> results = new ArrayList<>();

        @Override
        public CompletableFuture<Map<String, ScramKeys>> derive(String password) {
            throw new AssertionError("unexpected");
        }

        @Override
        public CompletableFuture<Boolean> matches(Map<String, ScramKeys> keys, String password) {
            passwords.add(password);
            results.add(new CompletableFuture<>());
            return results.getLast();
        }
    }

    @Test
    void hashesOnePasswordOfAnAddressAtATime() throws Exception {
        // Given
        var hashes = new Hashes();
        var logins = new PasswordLogins(hashes);
        var many = InetAddress.getByName("192.0.2.1");
        var other = InetAddress.getByName("192.0.2.2");

        // When
        var results = new ArrayList<CompletableFuture<Boolean>>();
        for (int i = 0; i < 3; i++) {
            var password = "many" + i;
            results.add(logins.check(many, "user" + i, password, keys -> keys.matches(Map.of(), password)));
        }
        var quick = logins.check(other, "user", "other", keys -> keys.matches(Map.of(), "other"));

        // Then
        assertEquals(List.of("many0", "other"), hashes.passwords);
        hashes.results.get(1).complete(true);
        assertTrue(quick.join());
        hashes.results.get(0).completeExceptionally(new IllegalStateException("a hash that failed"));
        hashes.results.get(2).complete(false);
        hashes.results.get(3).complete(true);
        assertEquals(List.of("many0", "other", "many1", "many2"), hashes.passwords);
        assertTrue(results.get(0).isCompletedExceptionally());
        assertFalse(results.get(1).join());
        assertTrue(results.get(2).join());
    }
}
