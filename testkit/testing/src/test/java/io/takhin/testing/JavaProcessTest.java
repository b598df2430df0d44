package io.takhin.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Test;

class JavaProcessTest {

    @Test
    void runsEveryOtherNodeAsOnAServer() {
        // Given
        var sparing = JavaProcess.command("classes", "Main", List.of());

        // When
        var server = JavaProcess.forNode(3, sparing, "odd");

        // Then
        assertTrue(server.containsAll(List.of("-XX:+UseG1GC", "-XX:ActiveProcessorCount=8")), server::toString);
        assertTrue(server.stream().noneMatch(word -> word.matches(".*(Serial|TieredStop).*")), server::toString);
        assertEquals(server, JavaProcess.forNode(2, sparing, "even"));
        assertEquals(sparing, JavaProcess.forNode(2, sparing, "odd"));
        assertEquals(sparing, JavaProcess.forNode(3, sparing, ""));
    }
}
