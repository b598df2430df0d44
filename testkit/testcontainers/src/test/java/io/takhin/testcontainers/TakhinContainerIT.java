package io.takhin.testcontainers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.testcontainers.containers.ContainerLaunchException;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;

/** Needs a container engine with takhin's image, and an image whose entry point is kcat. */
@EnabledIfSystemProperty(named = "takhin.image", matches = ".+", disabledReason = "-Dtakhin.image names no image")
@Tag("soak")
class TakhinContainerIT {

    private static final String IMAGE = System.getProperty("takhin.image", "");
    private static final String KCAT_IMAGE = System.getProperty("takhin.kcatImage", "edenhill/kcat:1.7.1");

    @Test
    void servesTheTestAndOtherContainers() throws Exception {
        // Given
        try (var network = Network.newNetwork();
                var takhin = new TakhinContainer(IMAGE)
                        .withNetwork(network)
                        .withNetworkAliases("broker")
                        .withTopic("orders", 3);
                var other = new GenericContainer<>(KCAT_IMAGE)) {
            takhin.start();
            other.withNetwork(network)
                    .withCreateContainerCmdModifier(create -> create.withEntrypoint("sleep", "600"))
                    .start();

            // When
            var config = Map.<String, Object>of("bootstrap.servers", takhin.getBootstrapServers());
            try (var producer = new KafkaProducer<>(config, new StringSerializer(), new StringSerializer())) {
                producer.send(new ProducerRecord<>("orders", 2, null, "first")).get();
            }
            var read = other.execInContainer("kcat", "-b", takhin.getNetworkBootstrapServers(), "-Ceqt", "orders");

            // Then
            assertEquals("broker:29092", takhin.getNetworkBootstrapServers());
            assertEquals("first\n", read.getStdout(), read.getStderr());
        }
    }

    @Test
    void failsToStartIfATopicIsRefused() {
        // Given
        try (var takhin = new TakhinContainer(IMAGE).withTopic("not valid", 1)) {

            // When
            Throwable failure = assertThrows(ContainerLaunchException.class, takhin::start);

            // Then
            while (failure.getCause() != null) {
                failure = failure.getCause();
            }
            assertTrue(failure.getMessage().startsWith("topic not valid was not created: "), failure.getMessage());
        }
    }
}
