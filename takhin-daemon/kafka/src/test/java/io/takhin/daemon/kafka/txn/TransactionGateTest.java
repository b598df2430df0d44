package io.takhin.daemon.kafka.txn;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.daemon.core.metadata.MetadataImage;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.port.Partitions;
import java.lang.reflect.Proxy;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TransactionGateTest {

    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @ParameterizedTest
    @CsvSource({"5, 2, NONE", "6, 2, CONCURRENT_TRANSACTIONS", "5, 1, CONCURRENT_TRANSACTIONS"})
    void aMarkerRefusesAWaitingBatchUnlessItBelongsToTheNextTransaction(short epoch, short version, Errors expected) {
        // Given
        var backend = (Partitions) Proxy.newProxyInstance(
                Partitions.class.getClassLoader(), new Class<?>[] {Partitions.class}, (_, _, _) -> MetadataImage.EMPTY);
        var answer = new CompletableFuture<Errors>();
        var gate = new TransactionGate(backend, (_, _, _, _) -> answer);
        var appended = gate.append(
                PARTITION, "x", new Writer(1, (short) 5), true, () -> CompletableFuture.completedFuture(Errors.NONE));

        // When
        gate.ended(PARTITION, new Writer(1, epoch), version);
        answer.complete(Errors.NONE);

        // Then
        assertEquals(expected, appended.exceptionally(Errors::forException).join());
    }
}
