package io.takhin.daemon.app.logging;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class HeapWatchTest {

    @Test
    void namesTheClassesThatFillTheHeap() {
        // Given
        var filling = new byte[64 << 20];

        // When
        var histogram = HeapWatch.histogram();

        // Then
        assertTrue(histogram.lines().limit(6).anyMatch(line -> line.contains("[B")), histogram);
        assertTrue(filling.length > 0);
    }
}
