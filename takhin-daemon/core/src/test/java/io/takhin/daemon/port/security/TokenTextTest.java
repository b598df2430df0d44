package io.takhin.daemon.port.security;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Base64;
import java.util.BitSet;
import org.junit.jupiter.api.Test;

class TokenTextTest {

    /** Logins with access tokens and join tokens do not slow down after failures at the admin port. */
    @Test
    void hasASecretThatNobodyCanGuess() {
        // Given
        var first = secret();
        var variable = new BitSet();

        // When
        for (int i = 0; i < 100; i++) {
            var changed = secret();
            changed.xor(first);
            variable.or(changed);
        }

        // Then
        assertEquals(256, variable.cardinality());
    }

    private static BitSet secret() {
        return BitSet.valueOf(Base64.getUrlDecoder().decode(TokenText.generate().secret()));
    }
}
