package io.takhin.daemon.port.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class FailedLoginsTest {

    private static final Optional<Duration> AT_ONCE = Optional.of(Duration.ZERO);

    private final AtomicLong nanoTime = new AtomicLong(-1000);
    private final FailedLogins failures = new FailedLogins(nanoTime::get);
    private final InetAddress attacker = address("10.0.0.1");
    private final InetAddress other = address("10.0.0.2");

    private static InetAddress address(String text) {
        try {
            return InetAddress.getByName(text);
        } catch (UnknownHostException e) {
            throw new AssertionError(e);
        }
    }

    private void fail(int times, InetAddress address, String user) {
        for (int i = 0; i < times; i++) {
            failures.ended(address, user, false);
        }
    }

    @Test
    void slowsDownOnlyTheUserAndTheAddressThatFail() {
        // When
        fail(10, attacker, "ops");

        // Then
        assertEquals(AT_ONCE, failures.reserve(attacker, "ops"));
        assertEquals(Optional.of(Duration.ofMillis(500)), failures.reserve(attacker, "ops"));
        assertEquals(Optional.of(Duration.ofSeconds(1)), failures.reserve(attacker, "ops"));
        assertEquals(AT_ONCE, failures.reserve(other, "ops"));
        assertEquals(AT_ONCE, failures.reserve(attacker, "shop"));
    }

    @Test
    void slowsDownAnAddressThatTriesManyUsers() {
        // When
        for (int i = 0; i < 100; i++) {
            fail(1, attacker, "user-" + i);
        }

        // Then
        assertEquals(AT_ONCE, failures.reserve(attacker, "a"));
        assertEquals(Optional.of(Duration.ofMillis(20)), failures.reserve(attacker, "b"));
        assertEquals(AT_ONCE, failures.reserve(other, "a"));
    }

    @Test
    void countsLoginsWithTokensOnlyForTheAddress() {
        // When
        fail(99, attacker, "");
        // Then
        assertEquals(AT_ONCE, failures.reserve(attacker, ""));
        assertEquals(AT_ONCE, failures.reserve(attacker, ""));

        // When
        fail(1, attacker, "");
        // Then
        assertEquals(Optional.of(Duration.ofMillis(20)), failures.reserve(attacker, ""));
    }

    @Test
    void treatsANetworkOfIpv6AsOneAddress() {
        // When
        fail(10, address("2001:db8::1"), "ops");
        failures.reserve(address("2001:db8::2"), "ops");

        // Then
        assertEquals(Optional.of(Duration.ofMillis(500)), failures.reserve(address("2001:db8::3"), "ops"));
        assertEquals(AT_ONCE, failures.reserve(address("2001:db8:1::1"), "ops"));
    }

    @Test
    void delaysButNeverRefusesAUserWhoseOtherClientsFail() {
        // Given
        fail(10, attacker, "ops");
        // When
        for (int i = 0; i < 100; i++) {
            assertTrue(failures.reserve(attacker, "ops").isPresent());
        }
        // Then
        assertEquals(Optional.of(Duration.ofSeconds(5)), failures.reserve(attacker, "ops"));
        assertEquals(AT_ONCE, failures.reserve(attacker, "shop"));
    }

    @Test
    void refusesLoginsThatWouldWaitTooLong() {
        // Given
        fail(100, attacker, "ops");
        // When
        int accepted = 0;
        while (failures.reserve(attacker, "ops").isPresent()) {
            accepted++;
        }
        // Then
        assertEquals(501, accepted);
        nanoTime.addAndGet(TimeUnit.MILLISECONDS.toNanos(20));
        assertTrue(failures.reserve(attacker, "ops").isPresent());
    }

    @Test
    void forgetsFailuresAfterASuccessOrTenMinutes() {
        // Given
        fail(20, attacker, "ops");
        fail(20, other, "ops");

        // When
        failures.ended(attacker, "ops", true);
        // Then
        assertEquals(AT_ONCE, failures.reserve(attacker, "ops"));
        assertEquals(AT_ONCE, failures.reserve(attacker, "ops"));

        // When
        nanoTime.addAndGet(TimeUnit.MINUTES.toNanos(11));
        // Then
        assertEquals(AT_ONCE, failures.reserve(other, "ops"));
        assertEquals(AT_ONCE, failures.reserve(other, "ops"));
    }
}
