package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.kafka.api.Reply;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Subtopology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.TopicInfo;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData.Topology;
import org.apache.kafka.common.message.StreamsGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatRequest;
import org.apache.kafka.common.requests.StreamsGroupHeartbeatResponse;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the first heartbeat of a Streams application does with its topology (KIP-1071). */
class StreamsHeartbeatsIT {

    @TempDir
    static Path data;

    private static KafkaTestNode node;

    @BeforeAll
    static void start() throws Exception {
        node = KafkaTestNode.start(data, KafkaTestNode.Kind.RAFT);
        node.backend()
                .createTopic(new NewTopic("in", 2, 1, Map.of()), ChangeOptions.DEFAULT)
                .join();
        node.coordinators().groups().topic().ensure().join();
    }

    @AfterAll
    static void stop() throws Exception {
        node.close();
    }

    private static Subtopology reading(String id, String topic) {
        return new Subtopology().setSubtopologyId(id).setSourceTopics(List.of(topic));
    }

    private static StreamsGroupHeartbeatResponseData join(String group, Subtopology... parts) {
        var request = new StreamsGroupHeartbeatRequest.Builder(new StreamsGroupHeartbeatRequestData()
                        .setGroupId(group)
                        .setMemberId("m")
                        .setProcessId("p")
                        .setRebalanceTimeoutMs(1000)
                        .setActiveTasks(List.of())
                        .setStandbyTasks(List.of())
                        .setWarmupTasks(List.of())
                        .setTopology(new Topology().setSubtopologies(List.of(parts))))
                .build();
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(60);
        while (true) {
            var reply = (Reply.Answer) node.registry()
                    .handle(TestContexts.of(request.apiKey(), request.version()), request)
                    .join();
            var response = ((StreamsGroupHeartbeatResponse) reply.response()).data();
            boolean isLoading = Errors.forCode(response.errorCode()).exception() instanceof RetriableException;
            if (!isLoading || System.nanoTime() - deadline > 0) {
                return response;
            }
            LockSupport.parkNanos(10_000_000);
        }
    }

    @Test
    void createsAChangelogTopicWithThePartitionsOfItsSource() {
        // When
        var response = join("a", reading("0", "in").setStateChangelogTopics(List.of(new TopicInfo().setName("a-log"))));

        // Then
        assertEquals(0, response.errorCode(), response::toString);
        assertEquals(2, node.backend().metadata().topic("a-log").orElseThrow().partitionCount());
    }

    @Test
    void appliesTheConfigsOfItsGroup() throws Exception {
        // Given
        try (var admin = Admin.create(Map.of("bootstrap.servers", node.bootstrap()))) {
            ShareClients.configure(admin, "configured", Map.of("streams.heartbeat.interval.ms", "7000"));
        }

        // When
        var response = join("configured", reading("0", "in"));

        // Then
        assertEquals(7000, response.heartbeatIntervalMs(), response::toString);
    }

    @Test
    void tellsTheMemberWhyAnInternalTopicWasNotCreated() {
        // Given
        var changelog = new TopicInfo().setName("b-log").setReplicationFactor((short) 3);

        // When
        var response = join("b", reading("0", "in").setStateChangelogTopics(List.of(changelog)));

        // Then
        assertTrue(
                response.status().stream()
                        .anyMatch(status -> status.statusDetail()
                                .equals("Internal topics could not be created: b-log (replication factor 3 is"
                                        + " larger than the number of nodes, 1)")),
                response::toString);
    }

    @Test
    void refusesTopologiesThatNoApplicationHas() {
        // When
        var internal = join("c", reading("0", "__consumer_offsets"));
        var invalid = join("c", reading("0", "a b"));
        var twice = join("c", reading("0", "in"), reading("1", "in"));

        // Then
        assertEquals("a topology can't use the internal topic __consumer_offsets", internal.errorMessage());
        assertEquals("\"a b\" is not a valid topic name", invalid.errorMessage());
        assertEquals("topic in is a source of two subtopologies", twice.errorMessage());
    }
}
