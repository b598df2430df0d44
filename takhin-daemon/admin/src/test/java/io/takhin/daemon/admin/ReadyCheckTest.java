package io.takhin.daemon.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.ErrorCode;
import io.takhin.common.error.TakhinException;
import org.junit.jupiter.api.Test;

class ReadyCheckTest {

    private final FakeBackend backend = new FakeBackend();

    @Test
    void waitsWhileADataGroupElectsItsLeader() {
        // Given
        backend.electing = true;

        // When
        ReadyCheck.require(backend);

        // Then
        assertFalse(backend.electing);
    }

    @Test
    void refusesAtOnceWhileTheNodeStarts() {
        // Given
        backend.ready = false;

        // When
        var refused = assertThrows(TakhinException.class, () -> ReadyCheck.require(backend));

        // Then
        assertEquals(ErrorCode.NO_LEADER, refused.error().code());
    }
}
