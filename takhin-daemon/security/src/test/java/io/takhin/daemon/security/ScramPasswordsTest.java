package io.takhin.daemon.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.port.security.PasswordKeys;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Base64;
import java.util.Map;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;

class ScramPasswordsTest {

    private static final int GUESSES = 20;

    private final ScramPasswords passwords = new ScramPasswords();

    @Test
    void spendsAsMuchTimeOnAnUnknownUserAsOnAWrongPassword() {
        // Given
        var known = passwords.derive("correct horse").join();
        long wrong = 0;
        long unknown = 0;

        // When, in turn, because the code becomes faster
        for (int i = 0; i < GUESSES; i++) {
            wrong += guess(known);
            unknown += guess(Map.of());
        }

        // Then
        assertTrue(passwords.matches(known, "correct horse").join());
        assertTrue(unknown > wrong / 3, unknown + " ns instead of " + wrong);
    }

    @Test
    void needsNoMoreTimeForALongPassword() {
        // Given
        var longest = "ä".repeat(PasswordKeys.CHARS_MAX);
        var known = passwords.derive("correct horse").join();
        long brief = 0;
        long extended = 0;

        // When
        for (int i = 0; i < GUESSES; i++) {
            brief += guess(known, "guess");
            extended += guess(known, longest);
        }

        // Then
        assertTrue(extended < brief * 3, extended + " ns instead of " + brief);
    }

    @Test
    void derivesTheKeysOfKafkasClientsFromALongPassword() throws Exception {
        // Given
        var password = "horse".repeat(100);

        // When
        var keys = passwords.derive(password).join();

        // Then
        for (var mechanism : ScramMechanism.values()) {
            var stored = keys.get(mechanism.mechanismName());
            var formatter = new ScramFormatter(mechanism);
            var salted =
                    formatter.saltedPassword(password, Base64.getDecoder().decode(stored.salt()), stored.iterations());
            assertEquals(stored.serverKey(), Base64.getEncoder().encodeToString(formatter.serverKey(salted)));
        }
        assertTrue(passwords.matches(keys, password).join());
    }

    @Test
    void hashesNoPasswordThatIsTooLong() {
        // Given
        var tooLong = "x".repeat(PasswordKeys.CHARS_MAX + 1);

        // Then
        assertFalse(passwords.matches(Map.of(), tooLong).join());
        assertThrows(IllegalArgumentException.class, () -> passwords.derive(tooLong));
        assertFalse(passwords.matches(Map.of(), "").join());
    }

    private long guess(Map<String, ScramKeys> keys) {
        return guess(keys, "guess");
    }

    /** The CPU time of the thread that hashes, which does not depend on other processes. */
    private long guess(Map<String, ScramKeys> keys, String password) {
        long start = hashingNs();
        assertFalse(passwords.matches(keys, password).join());
        return hashingNs() - start;
    }

    private static long hashingNs() {
        var threads = ManagementFactory.getThreadMXBean();
        return Arrays.stream(threads.getThreadInfo(threads.getAllThreadIds()))
                .filter(thread -> thread != null && thread.getThreadName().startsWith("takhin-passwords-"))
                .mapToLong(thread -> threads.getThreadCpuTime(thread.getThreadId()))
                .sum();
    }
}
