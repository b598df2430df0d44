package io.takhin.daemon.kafka.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.coordinator.transaction.TransactionState;
import org.apache.kafka.server.common.TransactionVersion;
import org.junit.jupiter.api.Test;

class TxnCompleterTest {

    private static final TopicPartition SHARD = new TopicPartition("__transaction_state", 0);

    private record Request(TxnMarker marker, CompletableFuture<Errors> answer) {}

    private final BlockingQueue<Request> requests = new LinkedBlockingQueue<>();
    private final BlockingQueue<Txn> completed = new LinkedBlockingQueue<>();
    private volatile int epoch = 5;

    private static Txn decided() {
        return new Txn(
                "x",
                new Txn.Producer(7, 7, -1, (short) 0, (short) -1),
                60_000,
                TransactionState.PREPARE_COMMIT,
                Set.of(new TopicPartition("t", 0)),
                1,
                2,
                TransactionVersion.TV_1);
    }

    private Request next() throws InterruptedException {
        var request = requests.poll(10, TimeUnit.SECONDS);
        assertNotNull(request, "no marker was requested");
        return request;
    }

    @Test
    void aWaitForATransactionThatNeverCompletesEndsAndIsForgotten() {
        try (var completer = new TxnCompleter(
                _ -> Optional.of(epoch), (_, _) -> CompletableFuture.completedFuture(null), TxnSettings.defaults())) {
            // When
            var failure = assertThrows(
                    ExecutionException.class, () -> completer.next("x").get(10, TimeUnit.SECONDS));

            // Then
            assertInstanceOf(TimeoutException.class, failure.getCause());
            assertFalse(completer.next("x").isDone());
        }
    }

    @Test
    void startsAgainWithItsNewEpochWhenItLeadsTheShardAgain() throws Exception {
        try (var completer = new TxnCompleter(
                _ -> Optional.of(epoch),
                (_, txn) -> {
                    completed.add(txn);
                    return CompletableFuture.completedFuture(null);
                },
                TxnSettings.defaults())) {
            // Given a marker request that is pending while another node leads the shard
            completer.start((_, marker) -> {
                var request = new Request(marker, new CompletableFuture<>());
                requests.add(request);
                return request.answer();
            });
            completer.begin(SHARD, decided());
            var old = next();
            epoch = 7;

            // When
            completer.begin(SHARD, decided());
            var renewed = next();
            old.answer().complete(Errors.TRANSACTION_COORDINATOR_FENCED);
            renewed.answer().complete(Errors.NONE);

            // Then
            assertEquals(5, old.marker().coordinatorEpoch());
            assertEquals(7, renewed.marker().coordinatorEpoch());
            assertEquals(decided(), completed.poll(10, TimeUnit.SECONDS));
            assertEquals(null, requests.poll(300, TimeUnit.MILLISECONDS));
        }
    }
}
