package io.takhin.daemon.resilience;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import org.junit.jupiter.api.Test;

/** {@link NextReleaseIT} runs only before releases, but each build checks that it can. */
class NextReleaseTest {

    @Test
    void itsChangesFitTheSources() {
        assertDoesNotThrow(NextRelease::changed);
    }
}
