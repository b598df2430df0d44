package org.apache.ratis.util;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class AwaitForSignalTest {
    @Test
    void keepsASignalThatArrivesBeforeTheWait() throws InterruptedException {
        // Given
        var commits = new AwaitForSignal("test");

        // When
        commits.signal();

        // Then
        assertTrue(commits.await(100, TimeUnit.MILLISECONDS));
    }
}
