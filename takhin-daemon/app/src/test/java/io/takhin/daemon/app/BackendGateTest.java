package io.takhin.daemon.app;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection;
import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.Subscription;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import org.junit.jupiter.api.Test;

class BackendGateTest {

    private final BackendGate gate =
            new BackendGate(() -> new ClusterView.Node(3, "", "", "127.0.0.1:7070", true, true));

    private static Backend backend() {
        return (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, _) -> switch (method.getName()) {
                    case "metadata" -> MetadataImage.EMPTY;
                    case "onMetadata", "onCluster" -> (Subscription) () -> {};
                    default -> throw new UnsupportedOperationException(method.getName());
                });
    }

    @Test
    void refusesEverythingAndSaysWhatIsGoingOnUntilItIsOpen() {
        // When
        gate.state("opening logs: 1 of 2");

        // Then
        var refused = assertThrows(TakhinException.class, gate::get).error();
        assertEquals(ErrorCode.NO_LEADER, refused.code());
        assertEquals("opening logs: 1 of 2", refused.message());
        assertEquals(
                new Outcome.Rejected<>(new Rejection(Rejection.Reason.NOT_READY, "opening logs: 1 of 2")),
                gate.refresh(Duration.ofSeconds(1)).join());
        assertEquals(MetadataImage.EMPTY, gate.metadata());
        assertFalse(gate.cluster().ready());
        assertEquals("opening logs: 1 of 2", gate.cluster().notReadyReason());
        assertEquals(3, gate.cluster().nodeId());
    }

    @Test
    void passesMetadataToListenersThatWereThereBeforeTheBackend() {
        // Given
        var received = new ArrayList<MetadataImage>();
        var subscription = gate.onMetadata(received::add);
        var backend = backend();

        // When
        gate.open(backend);
        subscription.close();
        gate.open(backend);

        // Then
        assertEquals(1, received.size());
        assertSame(backend, gate.get());
    }
}
