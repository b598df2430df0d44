package io.takhin.daemon.port;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FuturesTest {

    @Test
    void startsAnOperationOnlyWhenAnotherHasEnded() {
        // Given
        var started = new ArrayList<CompletableFuture<String>>();
        var all = Futures.each(List.of(1, 2, 3), 2, _ -> {
            started.add(new CompletableFuture<>());
            return started.getLast();
        });
        assertEquals(2, started.size());
        // When
        started.get(1).complete("b");
        started.get(2).complete("c");
        started.get(0).complete("a");
        // Then
        assertEquals(List.of("a", "b", "c"), all.getNow(List.of()));
    }

    @Test
    void needsNoStackForOperationsThatEndAtOnce() {
        var items = IntStream.range(0, 100_000).boxed().toList();
        assertEquals(
                items,
                Futures.each(items, 2, CompletableFuture::completedFuture).getNow(List.of()));
    }
}
