package io.takhin.daemon.kafka.coordinator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.kafka.KafkaTestNode;
import io.takhin.daemon.kafka.coordinator.StateLogs.TransactionCheck;
import io.takhin.daemon.kafka.coordinator.StateLogs.Writer;
import io.takhin.daemon.memory.StateLimit;
import io.takhin.daemon.storage.config.KafkaTopicConfigRules;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidTxnStateException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how rejections of a coordinator's log are reported to Kafka's runtime. */
@ParameterizedClass
@EnumSource(KafkaTestNode.Kind.class)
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
