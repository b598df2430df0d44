package io.takhin.daemon.port.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;

class AnonymousClientsTest {

    private static final InetAddress ADDRESS = InetAddress.ofLiteral("192.0.2.7");

    private final AtomicReference<Instant> now = new AtomicReference<>(Instant.EPOCH);
    private final AnonymousClients clients = new AnonymousClients(now::get);

    @Test
    void listsEachClientOnceForADay() {
        // Given
        clients.seen(true, ADDRESS, "old");
        now.set(Instant.EPOCH.plus(Duration.ofHours(12)));
        clients.seen(true, ADDRESS, "shop");
        clients.seen(false, ADDRESS, "admin client");
        clients.seen(true, ADDRESS, "shop");

        // When
        now.set(Instant.EPOCH.plus(Duration.ofHours(25)));
        var recent = clients.recent();

        // Then
        assertEquals(
                List.of("admin client", "shop"),
                recent.stream().map(AnonymousClients.Client::name).toList());
    }

    @Test
    void boundsNumberAndNames() {
        // When
        for (int i = 0; i <= AnonymousClients.CLIENTS_MAX; i++) {
            clients.seen(true, ADDRESS, i + "\n" + "x".repeat(1000));
        }

        // Then
        assertEquals(AnonymousClients.CLIENTS_MAX, clients.recent().size());
        assertEquals("1?" + "x".repeat(98), clients.recent().getFirst().name());
    }
}
