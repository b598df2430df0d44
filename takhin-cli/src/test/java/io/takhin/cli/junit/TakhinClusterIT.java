package io.takhin.cli.junit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.cli.fake.ProgramCommand;
import io.takhin.junit.TakhinCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The JUnit extension as an application uses it. The tests are in this module because they need the program. */
@Tag("long")
class TakhinClusterIT {

    @RegisterExtension
    static final TakhinCluster TAKHIN = TakhinCluster.builder()
            .program(ProgramCommand.of(List.of()))
            .nodes(3)
            .topic("orders", 2)
            .build();

    private static void send(String topic, String value) throws InterruptedException, ExecutionException {
        // A paused node accepts connections, so only a timeout takes the client to another one.
        var config = Map.<String, Object>of("bootstrap.servers", TAKHIN.bootstrapServers(), "request.timeout.ms", 2000);
        try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
            producer.send(new ProducerRecord<>(topic, 0, null, value)).get();
        }
    }

    private static List<String> read(String topic) {
        var config = Map.<String, Object>of("bootstrap.servers", TAKHIN.bootstrapServers());
        var partitions = List.of(new TopicPartition(topic, 0));
        try (var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(partitions);
            consumer.seekToBeginning(partitions);
            long end = consumer.endOffsets(partitions).get(partitions.getFirst());
            var values = new ArrayList<String>();
            while (consumer.position(partitions.getFirst()) < end) {
                consumer.poll(Duration.ofSeconds(1)).forEach(record -> values.add(record.value()));
            }
            return values;
        }
    }

    @Test
    void keepsRecordsWhileLeadersAreKilledAndPaused() throws InterruptedException, ExecutionException {
        // Given
        send("orders", "before");

        // When
        int killed = TAKHIN.leader("orders", 0);
        TAKHIN.kill(killed);
        assertNotEquals(killed, TAKHIN.leader("orders", 0));
        send("orders", "killed");
        TAKHIN.restart(killed);
        int paused = TAKHIN.leader("orders", 0);
        TAKHIN.pause(paused);
        assertNotEquals(paused, TAKHIN.leader("orders", 0));
        send("orders", "paused");
        TAKHIN.resume(paused);

        // Then
        assertEquals(List.of("before", "killed", "paused"), read("orders"));
    }

    @Test
    void restartsNodesOneByOneAfterAllWereKilled() throws InterruptedException, ExecutionException {
        // Given
        TAKHIN.createTopic("outage", 1, Map.of("retention.ms", "-1"));
        send("outage", "before");
        List.of(1, 2, 3).forEach(TAKHIN::kill);

        // When
        TAKHIN.restart(3);
        var minority = assertThrows(IllegalStateException.class, () -> TAKHIN.leader("outage", 0));
        TAKHIN.restart(2);

        // Then
        assertEquals("no majority of the nodes runs: {1=KILLED, 2=KILLED, 3=RUNNING}", minority.getMessage());
        assertEquals(List.of("before"), read("outage"));
    }

    @Test
    void namesWhatIsWrong() {
        assertRefused("there is no node 0: expected one of [1, 2, 3]", () -> TAKHIN.kill(0));
        assertRefused("topic orders has no partition 2", () -> TAKHIN.leader("orders", 2));
        assertRefused("there is no topic missing", () -> TAKHIN.leader("missing", 0));
        assertRefused("retention.ms", () -> TAKHIN.createTopic("wrong", 1, Map.of("retention.ms", "\"\\\n")));
    }

    private static void assertRefused(String expected, Runnable call) {
        var message = assertThrows(IllegalArgumentException.class, call::run).getMessage();
        assertTrue(message.contains(expected), message);
    }
}
