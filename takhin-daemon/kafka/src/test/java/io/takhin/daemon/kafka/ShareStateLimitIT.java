package io.takhin.daemon.kafka;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.takhin.daemon.core.metadata.TopicState;
import io.takhin.daemon.kafka.api.ApiRegistry;
import io.takhin.daemon.kafka.api.KafkaErrors;
import io.takhin.daemon.kafka.api.TopicIds;
import io.takhin.daemon.kafka.peer.NodeRequests;
import io.takhin.daemon.kafka.share.StatePersister;
import io.takhin.daemon.port.ChangeOptions;
import io.takhin.daemon.port.NewTopic;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.server.share.persister.GroupTopicPartitionData;
import org.apache.kafka.server.share.persister.InitializeShareGroupStateParameters;
import org.apache.kafka.server.share.persister.PartitionFactory;
import org.apache.kafka.server.share.persister.Persister;
import org.apache.kafka.server.share.persister.TopicData;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The memory limit of the share coordinator. */
class ShareStateLimitIT {

    @TempDir
    Path data;

    @ParameterizedTest
    @EnumSource(KafkaTestNode.Kind.class)
    void keepsNothingOfAShareGroupThatDoesNotFit(KafkaTestNode.Kind kind) throws Exception {
        try (var node = KafkaTestNode.start(data, kind, 2 << 20)) {
            // Given
            var backend = node.backend();
            var jobs = KafkaErrors.require(
                    backend.createTopic(new NewTopic("jobs", 100, 1, Map.of()), ChangeOptions.DEFAULT)
                            .join());
            var topic = node.coordinators().shareState().topic();
            topic.ensure().join();
            var nodes = new NodeRequests(backend);
            nodes.serve(new ApiRegistry(node.coordinators().shareState().handlers()));
            var persister = new StatePersister(backend, topic, nodes);

            // When
            var large = initialize(persister, "large", jobs, 100);
            var small = initialize(persister, "small", jobs, 1);

            // Then
            assertTrue(large.contains(Errors.NONE) && large.contains(Errors.POLICY_VIOLATION), large.toString());
            assertEquals(Set.of(Errors.NONE), small);
        }
    }

    private static Set<Errors> initialize(Persister persister, String group, TopicState topic, int partitions) {
        var states = IntStream.range(0, partitions)
                .mapToObj(number -> PartitionFactory.newPartitionStateData(number, 1, -1))
                .toList();
        var all = new GroupTopicPartitionData<>(group, List.of(new TopicData<>(TopicIds.uuid(topic.id()), states)));
        var parameters = new InitializeShareGroupStateParameters.Builder()
                .setGroupTopicPartitionData(all)
                .build();
        return persister.initializeState(parameters).join().topicsData().getFirst().partitions().stream()
                .map(partition -> Errors.forCode(partition.errorCode()))
                .collect(Collectors.toSet());
    }
}
