package io.takhin.daemon.cluster.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.error.TakhinException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MemberArgumentsTest {

    @ParameterizedTest
    @ValueSource(strings = {"", "one", "-1", "2147483648", "4294967295"})
    void refusesWhatIsNoNodeId(String text) {
        // When
        var refusal = assertThrows(TakhinException.class, () -> MemberArguments.id(text));

        // Then
        assertEquals('"' + text + "\" is not a node id", refusal.getMessage());
    }

    @Test
    void nodeIdsRangeFromZeroToTheLargestInt() {
        assertEquals(0, MemberArguments.id("0"));
        assertEquals(Integer.MAX_VALUE, MemberArguments.id("2147483647"));
    }
}
