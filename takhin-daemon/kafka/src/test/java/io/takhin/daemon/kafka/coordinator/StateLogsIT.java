package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.kafka.KafkaTestNode;
import io.takhin.daemon.kafka.coordinator.StateLogs.TransactionCheck;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how rejections of a coordinator's log are reported to Kafka's runtime. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
@Tag("long")
class StateLogsIT {

    private static final TopicPartition NAME = new TopicPartition("__consumer_offsets", 0);

    @Parameter
    KafkaTestNode.Kind kind;

    @TempDir
    private Path directory;

    @Test
    void rejectsDeletingRecordsOfACompactedTopic() throws Exception {
        try (var node = KafkaTestNode.start(directory, kind)) {
            // Given
            var topic = new CoordinatorTopic(
                    node.backend(), new KafkaTopicConfigRules(Map.of()), NAME.topic(), 1, Map.of());
            var logs = new StateLogs(
                    node.backend(),
                    topic,
                    Duration.ofSeconds(1),
                    partition -> {},
                    TransactionCheck.NONE,
                    new StateSizes(topic, new StateLimit("test", Long.MAX_VALUE), (_, _) -> 1));

            // When
            var refused = cause(logs.deleteRecords(NAME, 1));

            // Then
            assertInstanceOf(PolicyViolationException.class, refused);
            assertTrue(String.valueOf(refused.getMessage()).contains("the topic is compacted"), refused.getMessage());
        }
    }

    @Test
    void recordsWritesThatKeepFailing() throws Exception {
        try (var node = KafkaTestNode.start(directory, kind)) {
            // Given a log that assigns other offsets than the coordinator expects
            var topic = new CoordinatorTopic(node.backend(), new KafkaTopicConfigRules(Map.of()), "state", 1, Map.of());
            assertInstanceOf(Outcome.Done.class, topic.ensure().get(20, TimeUnit.SECONDS));
            var partition = topic.partition(0).orElseThrow();
            var clock = new AtomicLong();
            var failures = new WriteFailures(clock::get);
            var batch = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[4], new byte[2]));

            // When
            for (int attempt = 0; attempt < 2; attempt++) {
                var broken = new CompletableFuture<Void>();
                var _ = new StateLog(
                                new TopicPartition("state", 0),
                                partition,
                                100,
                                node.backend(),
                                Duration.ofSeconds(20),
                                failures,
                                () -> broken.complete(null))
                        .append(batch);
                broken.get(20, TimeUnit.SECONDS);
                clock.addAndGet(Duration.ofSeconds(10).toNanos());
            }

            // Then
            assertEquals(Optional.of("the records got unexpected offsets"), failures.persistent(0));
        }
    }

    @Test
    void rejectsTransactionsIfUnsupported() {
        // When
        var refused = cause(TransactionCheck.NONE.admit(NAME, "id", new Writer(7, (short) 0), true));

        // Then
        assertInstanceOf(InvalidTxnStateException.class, refused);
        assertEquals(NAME + " does not support transactions", refused.getMessage());
    }

    private static Throwable cause(CompletableFuture<Void> answer) {
        return assertThrows(ExecutionException.class, () -> answer.get(30, TimeUnit.SECONDS))
                .getCause();
    }
}
