package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LeaderReplyTest {

    private final CompletableFuture<String> reply = new CompletableFuture<>();

    @Test
    void endsTheWaitWhenAnotherNodeLeads() {
        // Given
        var leaders = List.of(OptionalInt.of(1), OptionalInt.empty(), OptionalInt.of(2))
                .iterator();

        // When
        var result = LeaderReply.unlessReplaced(reply, 1, leaders::next, "replaced", NodeTime.SYSTEM);

        // Then
        assertEquals("replaced", result.join());
        assertEquals(false, leaders.hasNext());
    }

    @Test
    void waitsForASlowLeaderAndThroughAnElection() {
        // Given
        var leaders = List.of(OptionalInt.of(1), OptionalInt.empty()).iterator();
        Supplier<OptionalInt> leader = () -> {
            if (leaders.hasNext()) {
                return leaders.next();
            }
            reply.complete("answered");
            return OptionalInt.of(1);
        };

        // When
        var result = LeaderReply.unlessReplaced(reply, 1, leader, "replaced", NodeTime.SYSTEM);

        // Then
        assertEquals("answered", result.join());
    }
}
