package io.takhin.daemon.mirror;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.takhin.common.admin.mirror.MirrorSource;
import io.takhin.common.model.TopicNames;
import io.takhin.common.net.BytePool;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceFailuresTest {

    private static SourceCluster client(String address) {
        return new SourceCluster(
                new MirrorSource(List.of(address), null, null),
                null,
                new MirrorMemory(new BytePool("responses", 1 << 20), new BytePool("large", 1 << 20), 0),
                new SourceTokens(System::nanoTime));
    }

    @Test
    void waitsForASilentBrokerOnlyOnceInASeriesOfRequests() throws IOException {
        // Given
        try (var silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                var source = client("127.0.0.1:" + silent.getLocalPort()).within(Duration.ofMillis(50))) {
            source.skipSilentBrokers();

            // When
            var first = assertThrows(IOException.class, () -> source.layout(null));

            // Then
            assertSame(first, assertThrows(IOException.class, () -> source.layout(null)));

            // When
            source.skipSilentBrokers();

            // Then
            assertNotSame(first, assertThrows(IOException.class, () -> source.layout(null)));
        }
    }

    @ParameterizedTest
    @CsvSource({"1, .*, 0", "-1, .*, 1", "-1, '', 0"})
    void reportsConsumerGroupsWithoutACoordinator(int leader, String groups, int expected) throws IOException {
        // Given
        var response = new MetadataResponseData();
        response.brokers()
                .add(new MetadataResponseBroker()
                        .setNodeId(1)
                        .setHost("127.0.0.1")
                        .setPort(9092));
        response.topics()
                .add(new MetadataResponseTopic()
                        .setName(TopicNames.CONSUMER_OFFSETS)
                        .setIsInternal(true)
                        .setPartitions(List.of(
                                new MetadataResponsePartition().setLeaderId(1),
                                new MetadataResponsePartition()
                                        .setPartitionIndex(1)
                                        .setLeaderId(leader))));
        var seen = SourceLayout.of(response);
        var withoutBrokers = new SourceLayout(seen.clusterId(), List.of(), seen.topics(), seen.errors());
        var failures = new ArrayList<String>();

        // When
        try (var source = client("127.0.0.1:9092")) {
            SourceConsumerGroups.list(source, withoutBrokers, groups, failures::add, new Notes());
        }

        // Then
        assertEquals(expected, failures.size(), failures.toString());
    }
}
