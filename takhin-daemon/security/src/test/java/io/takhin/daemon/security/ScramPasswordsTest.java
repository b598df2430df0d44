package io.takhin.daemon.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import io.takhin.daemon.core.security.ScramKeys;
import io.takhin.daemon.port.security.PasswordKeys;
import java.lang.management.ManagementFactory;
import java.util.Base64;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.security.scram.internals.ScramFormatter;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.junit.jupiter.api.Test;

class ScramPasswordsTest {

    private static final int GUESSES = 20;

    private final Set<Thread> earlierThreads = Thread.getAllStackTraces().keySet();
    private final ScramPasswords passwords = new ScramPasswords();

    @Test
    void doesAsMuchWorkForAnUnknownUserAsForAWrongPassword() {
        // Given
        var known = passwords.derive("correct horse").join();
        long wrong = 0;
        long unknown = 0;

        // When, in turn, because compiled code allocates less
        for (int i = 0; i < GUESSES; i++) {
            wrong += guess(known);
            unknown += guess(Map.of());
        }

        // Then
        assertTrue(passwords.matches(known, "correct horse").join());
        assertTrue(unknown > wrong / 3, unknown + " bytes instead of " + wrong);
    }

    @Test
    void doesNoMoreWorkForALongPassword() {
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
        assertTrue(extended < brief * 3, extended + " bytes instead of " + brief);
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

    /**
     * Returns the bytes that the hashing threads allocate for a guess. Each iteration of the hash copies the key and
     * allocates a result, so the bytes count the work, whatever the speed of the machine.
     */
    private long guess(Map<String, ScramKeys> keys, String password) {
        long before = allocatedBytes();
        assertFalse(passwords.matches(keys, password).join());
        return allocatedBytes() - before;
    }

    private long allocatedBytes() {
        var threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().startsWith("takhin-passwords-") && !earlierThreads.contains(thread))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }
}
