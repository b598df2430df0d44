package io.takhin.daemon.admin.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.port.ClusterView;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Test;

class JoinHandlersTest {

    @Test
    void namesTheReachableAddressesOfTheMembers() {
        // Given: node 2 has been down since the answering node started
        var nodes = List.of(
                new ClusterView.Node(1, "db1:7000", "", "127.0.0.1:7070", true, true),
                new ClusterView.Node(2, "db2:7000", "", "", true, false),
                new ClusterView.Node(3, "db3:7000", "", "db3:7070", true, true));

        // When
        var addresses = JoinHandlers.addresses(new ClusterView("c", 1, OptionalInt.of(1), nodes, true, ""));

        // Then
        assertEquals(List.of("db3:7070", "db1:7000", "db2:7000", "db3:7000"), addresses);
    }
}
