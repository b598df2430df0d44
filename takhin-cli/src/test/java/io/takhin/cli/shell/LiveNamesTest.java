package io.takhin.cli.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.client.ProtectedClient;
import io.takhin.cli.command.Clients;
import io.takhin.cli.command.GlobalOptions;
import io.takhin.cli.fake.Replies;
import io.takhin.cli.user.NameKind;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveNamesTest {

    @Test
    void offersTopicsThatNoCommandHasSeen(@TempDir Path home) {
        // Given
        var globals = GlobalOptions.resolve(_ -> List.of(), Map.of("HOME", home.toString()));
        Clients clients = selected -> new ProtectedClient(Replies.topics(), selected);

        // When
        var names = new LiveNames(() -> globals, clients).of(NameKind.TOPIC, "or");

        // Then
        assertEquals(List.of("orders"), names);
    }

    @Test
    void offersTheStartOfTheDayAsATime(@TempDir Path home) {
        // Given
        var globals = GlobalOptions.resolve(_ -> List.of(), Map.of("HOME", home.toString()));
        Clients clients = selected -> new ProtectedClient(Replies.topics(), selected);

        // When
        var time = new LiveNames(() -> globals, clients).of(NameKind.TIME, "2").getFirst();

        // Then
        assertTrue(time.endsWith("T00:00:00Z"), time);
        assertTrue(Duration.between(Instant.parse(time), Instant.now()).toHours() <= 24, time);
    }
}
