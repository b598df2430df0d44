package io.takhin.daemon.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.common.error.Applied;
import io.takhin.common.security.Acl.Operation;
import io.takhin.common.security.Acl.ResourceType;
import io.takhin.daemon.CapturedLog;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AuditLogTest {

    @RegisterExtension
    final CapturedLog log = new CapturedLog("takhin.audit");

    private final List<Runnable> delayed = new ArrayList<>();
    private final List<Runnable> delayedByAnHour = new ArrayList<>();
    private final AuditLog audit = new AuditLog(delayed::add, delayedByAnHour::add);

    /** The values of a field in all lines. */
    private List<String> field(String name) {
        return log.events().stream()
                .flatMap(line -> line.getKeyValuePairs().stream())
                .filter(pair -> pair.key.equals(name))
                .map(pair -> String.valueOf(pair.value))
                .toList();
    }

    private static Caller user(String name) {
        return new Caller("User:" + name, InetAddress.getLoopbackAddress(), false);
    }

    private void endOfTheMinute() {
        run(delayed);
    }

    private static void run(List<Runnable> tasks) {
        var due = List.copyOf(tasks);
        tasks.clear();
        due.forEach(Runnable::run);
    }

    @Test
    void sumsUpRepetitionsAtTheEndOfTheMinute() {
        // When
        for (int i = 0; i < 100; i++) {
            audit.loginFailed("192.0.2.1", "PLAIN");
        }
        audit.loginFailed("192.0.2.2", "PLAIN");
        endOfTheMinute();
        audit.loginFailed("192.0.2.1", "PLAIN");

        // Then
        assertEquals(List.of("1", "1", "99", "1"), field("times"));
        assertEquals(102, audit.failedLoginsTotal());
    }

    @Test
    void sumsUpTheOffsetsThatAConsumerCommitsEachSecondAtTheEndOfTheHour() {
        // When
        for (int minute = 0; minute < 60; minute++) {
            for (int second = 0; second < 60; second++) {
                audit.offsetsChanged(user("reports"), "OffsetCommit", "reports", Applied.YES);
            }
            endOfTheMinute();
        }
        run(delayedByAnHour);

        // Then
        assertEquals(List.of("1", "3599"), field("times"));
    }

    @Test
    void logsABoundedNumberOfRefusalsOfOneRequestAndCountsTheOthers() {
        // When
        for (int minute = 0; minute < 2; minute++) {
            for (int i = 0; i < 100_000; i++) {
                audit.denied(user("mallory"), Operation.DESCRIBE, ResourceType.TOPIC, "t" + i, true);
            }
            audit.denied(user("alice"), Operation.READ, ResourceType.TOPIC, "orders", true);
            endOfTheMinute();
        }

        // Then
        assertEquals(2 * (100 + 2 + 1), log.events().size());
        assertEquals(
                2, field("resource").stream().filter("topic orders"::equals).count());
        assertEquals(200_002, field("times").stream().mapToLong(Long::parseLong).sum());
    }

    @Test
    void staysSmallWhileManyClientsAreRefused() {
        // When
        for (int client = 0; client < 5000; client++) {
            for (int i = 0; i < 10; i++) {
                audit.loginFailed("2001:db8::" + Integer.toHexString(client), "password of user" + i);
            }
        }
        endOfTheMinute();

        // Then
        assertTrue(log.events().size() < 4100, () -> log.events().size() + " lines");
        assertEquals(50_000, field("times").stream().mapToLong(Long::parseLong).sum());
    }

    @Test
    void logsEachChangeOfARequestOnceAndABoundedSize() {
        // Given
        var few = IntStream.range(0, 500).mapToObj(i -> "topic-" + i).toList();
        var many = IntStream.range(0, 100_000).mapToObj(i -> "topic-" + i).toList();

        // When
        audit.changed(user("ops"), "topic.delete", few, Applied.YES);
        var changed = String.join(", ", field("resource"));
        audit.changed(user("ops"), "topic.delete", many, Applied.UNKNOWN);

        // Then
        assertEquals(String.join(", ", few), changed);
        assertTrue(String.join("", field("resource")).length() < 100_000);
        assertTrue(
                field("resource").getLast().endsWith(" more"), field("resource").getLast());
        assertEquals("done", field("result").getFirst());
        assertEquals("unknown", field("result").getLast());
    }

    @Test
    void escapesWhatCouldForgeALineOrAValue() {
        // When
        audit.changed(user("a\" times=\"7"), "topic.create", List.of("x\ntakhin.audit changed"), Applied.YES);

        // Then
        assertEquals(List.of("User:a\\u0022 times=\\u00227"), field("principal"));
        assertEquals(List.of("x\\u000atakhin.audit changed"), field("resource"));
    }

    @Test
    void shortensLongNames() {
        // When
        audit.loginFailed("192.0.2.1", "x".repeat(1 << 20));

        // Then
        assertEquals(301, field("resource").getFirst().length());
    }
}
