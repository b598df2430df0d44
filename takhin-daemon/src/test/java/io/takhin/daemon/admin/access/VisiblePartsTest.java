package io.takhin.daemon.admin.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.admin.group.ConsumerGroupLag;
import io.takhin.daemon.port.security.AccessRule;
import io.takhin.daemon.port.security.AnonymousClients;
import io.takhin.daemon.port.security.Caller;
import java.net.InetAddress;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.Test;

class VisiblePartsTest {

    @Test
    void omitHiddenTopicsFromTheLagOfAGroupAlsoInTheTotal() {
        // Given
        var permits = new Permits(
                new AccessRule((_, name) -> name.equals("orders")),
                new AnonymousClients(InstantSource.system()),
                new Caller("User:shop", InetAddress.getLoopbackAddress(), false));
        var shown = new ConsumerGroupLag.Partition("orders", 0, 5L, 7, 2, null);
        var hidden = new ConsumerGroupLag.Partition("salaries", 0, 5L, 1005, 1000, null);

        // When
        var reply =
                VisibleParts.of(permits, new ConsumerGroupLag.Reply("billing", "Empty", 1002, List.of(hidden, shown)));

        // Then
        assertEquals(new ConsumerGroupLag.Reply("billing", "Empty", 2, List.of(shown)), reply);
    }
}
