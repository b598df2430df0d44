package io.takhin.daemon.kafka.access;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.kafka.api.ApiHandler;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class GuardedHandlerTest {

    /** A default method that is not passed on would hide what the handler itself declares. */
    @Test
    void passesOnEveryMethodOfAHandler() {
        // Given
        var passedOn = Arrays.stream(GuardedHandler.class.getDeclaredMethods())
                .filter(method -> !method.isBridge())
                .map(Method::getName)
                .toList();
        // When
        var missing = Arrays.stream(ApiHandler.class.getDeclaredMethods())
                .map(Method::getName)
                .filter(name -> !passedOn.contains(name))
                .toList();
        // Then
        assertEquals(List.of(), missing);
    }
}
