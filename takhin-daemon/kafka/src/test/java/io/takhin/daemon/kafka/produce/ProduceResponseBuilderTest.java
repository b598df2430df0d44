package io.takhin.daemon.kafka.produce;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.takhin.common.model.PartitionId;
import io.takhin.common.model.TopicId;
import io.takhin.daemon.core.Outcome;
import io.takhin.daemon.core.Rejection.Reason;
import io.takhin.daemon.kafka.api.Brokers;
import io.takhin.daemon.port.Backend;
import io.takhin.daemon.port.ClusterView;
import io.takhin.daemon.port.log.PartitionStatus;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.network.ListenerName;
import org.apache.kafka.common.requests.ProduceRequest;
import org.junit.jupiter.api.Test;

class ProduceResponseBuilderTest {

    private static final ListenerName LISTENER = new ListenerName("default");

    @Test
    void namesTheLeaderWithTheRackThatMetadataHas() {
        // Given
        var node = new ClusterView.Node(2, "", "host:2", "", true, true, "", 0, Map.of(), "y", Map.of());
        var cluster = new ClusterView("c", 1, OptionalInt.of(1), List.of(node), true, "");
        var status = new PartitionStatus(OptionalInt.of(2), 7, List.of(1, 2), List.of(1, 2), 0, 0, 0, 0);
        var backend = (Backend) Proxy.newProxyInstance(
                Backend.class.getClassLoader(),
                new Class<?>[] {Backend.class},
                (_, method, _) -> switch (method.getName()) {
                    case "cluster" -> cluster;
                    case "status" -> Outcome.done(status);
                    default -> throw new UnsupportedOperationException(method.getName());
                });
        var refused = PartitionResult.of(
                new ProduceRequestData.TopicProduceData().setName("t"),
                0,
                new PartitionId(new TopicId(1, 2), 0),
                Outcome.reject(Reason.NOT_LEADER, "node 2 leads"));

        // When
        var response = new ProduceResponseBuilder(backend, LISTENER)
                .of(new ProduceRequest(new ProduceRequestData(), (short) 10), List.of(refused));

        // Then
        var leader = response.data().nodeEndpoints().find(2);
        assertEquals(
                Brokers.of(cluster, LISTENER),
                List.of(new Node(leader.nodeId(), leader.host(), leader.port(), leader.rack())));
    }
}
