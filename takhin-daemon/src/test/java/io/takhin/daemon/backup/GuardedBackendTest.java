package io.takhin.daemon.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuardedBackendTest {

    @Test
    void forwardsEveryMethodOfThePortIncludingThoseWithADefault() {
        // When
        var inherited = Stream.of(GuardedBackend.class.getMethods())
                .filter(java.lang.reflect.Method::isDefault)
                .map(Object::toString)
                .toList();

        // Then
        assertEquals(List.of(), inherited);
    }
}
